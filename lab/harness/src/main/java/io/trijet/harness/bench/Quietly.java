// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import java.io.Closeable;
import java.io.IOException;

/// Closes resources that are no longer needed, ignoring errors.
public final class Quietly {
    private Quietly() {}

    public static void close(Closeable what) {
        try {
            what.close();
        } catch (IOException e) {
            // Ignored: the resource is no longer needed.
        }
    }
}
