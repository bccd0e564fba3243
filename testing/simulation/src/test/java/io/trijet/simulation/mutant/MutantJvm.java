// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A child JVM that runs seeds and tests in a module's directory (`MutantWorker`). It is replaced when its class
/// path changes or a request does not finish, and exits when its parent does. Owned by one thread.
final class MutantJvm {
    private static final List<String> OPTIONS = List.of(
            "-ea",
            "-Xmn128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=256m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");

    private final MutantBuild build;
    private List<String> startedFor = List.of();
    private @Nullable Process process;

    MutantJvm(MutantBuild build) {
        this.build = build;
    }

    /// Returns the exit code of a request, whose first field is its log file. `firstClasses` is a directory that
    /// precedes the module's class path, or empty.
    int run(String module, String firstClasses, List<String> request, long deadlineNanos)
            throws IOException, InterruptedException, TimeoutException {
        if (!List.of(module, firstClasses).equals(startedFor)) stop();
        startedFor = List.of(module, firstClasses);
        if (process == null) process = start(module, firstClasses);
        process.outputWriter(StandardCharsets.UTF_8)
                .append(String.join("\t", request) + "\n")
                .flush();
        var responses = process.inputReader(StandardCharsets.UTF_8);
        var exitCode = new FutureTask<>(() -> Integer.parseInt(responses.readLine()));
        Thread.ofPlatform().daemon().start(exitCode);
        try {
            return exitCode.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            stop();
            throw new IOException("the JVM did not respond: see " + request.getFirst(), e);
        } catch (TimeoutException e) {
            stop();
            throw e;
        }
    }

    /// The next request gets a new JVM.
    void stop() throws InterruptedException {
        if (process != null) process.destroyForcibly().waitFor();
        process = null;
    }

    private Process start(String module, String firstClasses) throws IOException {
        var classPath = new StringJoiner(File.pathSeparator);
        if (!firstClasses.isEmpty()) classPath.add(firstClasses);
        for (var entry : build.classPath(module)) classPath.add(entry.toString());
        classPath.add(build.classPath("simulation").getFirst().toString());
        var command = new ArrayList<>(OPTIONS);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", classPath.toString(), MutantWorker.class.getName()));
        return new ProcessBuilder(command)
                .directory(build.directoryOf(module).toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
