// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.QuickCompiler;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A program of another product as a child process, on the same Java as this process. It exits when this process does
/// (`ChildMain`).
public record PeerProcess(String title, Path log, Process process) {
    private static final long ENDS_WITHIN_SECONDS = 5;
    private static final int QUOTED = 2_000;

    /// The JVM flags that suppress Java 25's warnings about native and `Unsafe` access, and select the G1
    /// collector.
    private static final List<String> FLAGS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-XX:+UseG1GC");

    /// A Java program to run: its jar directory, JVM options, main class and arguments.
    public record Program(Path jars, List<String> options, String main, List<String> arguments) {
        public Program {
            options = List.copyOf(options);
            arguments = List.copyOf(arguments);
        }
    }

    /// Starts a program in the working directory `home`, appending its output to `log`. `title` names it in error
    /// messages.
    public static PeerProcess start(String title, Program program, Path home, Path log) throws ClusterException {
        var line = new ArrayList<String>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(FLAGS);
        line.addAll(QuickCompiler.inheritedOptions());
        line.addAll(program.options());
        // Some programs write under the user's home directory, and leave unpacked files in the temporary
        // directory when they are killed.
        line.add("-Duser.home=" + home);
        line.add("-Djava.io.tmpdir=" + home);
        line.addAll(List.of("-cp", program.jars() + File.separator + "*" + File.pathSeparator + harnessClassPath()));
        line.addAll(List.of(ChildMain.class.getName(), program.main()));
        line.addAll(program.arguments());
        try {
            Files.createDirectories(home);
            var builder = new ProcessBuilder(line)
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // These variables may select another garbage collector, and a JVM does not start with two.
            builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
            return new PeerProcess(title, log, builder.start());
        } catch (IOException e) {
            throw new ClusterException(title + " could not be started: " + e.getMessage(), "", e);
        }
    }

    /// Returns the jar or directory with the harness's classes, which follows the product's jars on the class path.
    private static String harnessClassPath() {
        try {
            var source = ChildMain.class.getProtectionDomain().getCodeSource();
            return Path.of(source.getLocation().toURI()).toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Throws if the process has exited, quoting the end of its output.
    public void requireAlive() throws ClusterException {
        if (!process.isAlive()) throw ended();
    }

    /// Waits for the process to exit, and throws unless its exit code is 0.
    void awaitSuccess() throws ClusterException, InterruptedException {
        if (process.waitFor() != 0) throw ended();
    }

    private ClusterException ended() {
        return new ClusterException(title + " exited with code " + process.exitValue() + ": " + logTail(), "");
    }

    private String logTail() {
        try {
            var text = Files.readString(log, StandardCharsets.UTF_8).strip();
            return text.substring(Math.max(0, text.length() - QUOTED));
        } catch (IOException e) {
            return "(log not readable: " + e.getMessage() + ")";
        }
    }

    /// Sends SIGTERM and waits for the process to exit.
    public void stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }

    /// Sends SIGKILL and waits briefly for the process to exit.
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(ENDS_WITHIN_SECONDS, TimeUnit.SECONDS);
    }
}
