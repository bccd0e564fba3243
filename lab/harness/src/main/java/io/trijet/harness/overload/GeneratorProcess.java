// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.cluster.CleanUp;
import io.trijet.harness.cluster.QuickCompiler;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A running `LoadGenerator`. Used by one thread.
record GeneratorProcess(Process process, CleanUp cleanUp) implements AutoCloseable {
    private static final int QUOTED_LINES = 5;
    /// The load generator's JVM options. The serial collector uses only one core, leaving the others to the
    /// brokers. The young generation is large, so that most sends complete between two collections.
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms3g",
            "-Xmx3g",
            "-Xmn2g",
            "-XX:+UseTransparentHugePages",
            "-XX:MaxTenuringThreshold=1",
            "-XX:MaxDirectMemorySize=2g",
            "-XX:+UseSerialGC",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    static GeneratorProcess start() throws Failure {
        var command = new ArrayList<>(JVM_OPTIONS);
        command.addAll(QuickCompiler.inheritedOptions());
        if (!QuickCompiler.isChosen()) command.add("-XX:+AlwaysPreTouch");
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), LoadGenerator.class.getName()));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        // These variables could select a second garbage collector.
        builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        try {
            var process = builder.start();
            return new GeneratorProcess(process, CleanUp.of("end-load-generator", process::destroyForcibly));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Starts the clients, which send nothing yet.
    void prepare(GeneratorPlan plan) throws Failure {
        ask(plan);
    }

    /// Generates the given load for its full duration, and returns the milliseconds that the generator spent
    /// collecting garbage.
    long offer(Offer offer) throws Failure {
        return Long.parseLong(ask(offer));
    }

    /// Reads back the messages sent in the last load step, and returns the totals.
    SendTotals verify() throws Failure {
        return LoadGenerator.JSON.readValue(ask("verify"), SendTotals.class);
    }

    private String ask(Object request) throws Failure {
        try {
            process.outputWriter()
                    .append(LoadGenerator.JSON.writeValueAsString(request))
                    .append('\n')
                    .flush();
            var other = new ArrayDeque<String>();
            for (var line = process.inputReader().readLine();
                    line != null;
                    line = process.inputReader().readLine()) {
                if (line.startsWith(LoadGenerator.REPLY)) return line.substring(LoadGenerator.REPLY.length());
                other.add(line);
                if (other.size() > QUOTED_LINES) other.remove();
            }
            throw new IOException("it exited after printing " + other);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static Failure failure(IOException e) {
        return new Failure(
                ExitCode.TRY_AGAIN,
                "the load generator failed: " + e.getMessage(),
                "if it ran out of memory, reduce --size or --connections",
                e);
    }

    @Override
    public void close() {
        cleanUp.close();
    }
}
