// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/// The exit code and standard output of `trijet sim`, run in this JVM with real clocks that stand still.
public record SimCommand(int exitCode, String output) {
    /// The output names this check if a seed never ends.
    public static final String HANG = SeedRunner.HANG;

    public static SimCommand run(List<String> arguments) {
        var out = new ByteArrayOutputStream();
        var ignored = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var main = new Main(new PrintStream(out, true, StandardCharsets.UTF_8), ignored, () -> 0, () -> 0);
        int exitCode = new CommandLine(main).execute(arguments.toArray(String[]::new));
        return new SimCommand(exitCode, out.toString(StandardCharsets.UTF_8));
    }
}
