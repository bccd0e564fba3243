// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import java.io.IOException;
import java.util.Arrays;

/// The `main` of another product's process. It runs that product's `main`, and exits when its standard input closes,
/// which happens when the parent process dies for any reason.
///
/// Arguments: the product's main class, then its arguments.
public final class ChildMain {
    private ChildMain() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        Thread.ofPlatform().name("leash").daemon(true).start(ChildMain::awaitEnd);
        Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object)
                Arrays.copyOfRange(arguments, 1, arguments.length));
    }

    private static void awaitEnd() {
        try {
            while (System.in.read() >= 0) {}
        } catch (IOException e) {
            // Treat a read error as the end of the input.
        }
        Runtime.getRuntime().halt(1);
    }
}
