// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.cli.CommandLineProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Trijet's programs as the launcher has built them, in processes of their own or in this one.
public final class Programs {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /// For programs that end before the optimizing compiler pays off.
    private static final List<String> SHORT_LIVED =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    /// The launcher uses no CPU while it waits for Maven, so its idle time-out must cover a whole build.
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);

    private static final Path BUILD = build();

    private Programs() {}

    /// Returns the directory of the programs. `./trijet test` names it. Under Maven it is assembled from the jars
    /// that Maven has just packaged, and under an IDE the launcher builds it.
    private static Path build() {
        var named = System.getProperty("trijet.build");
        if (named != null) return Path.of(named);
        boolean isUnderMaven = System.getProperty("surefire.test.class.path") != null;
        var line = isUnderMaven
                ? List.of(SourceTree.root().resolve("testing/assemble").toString())
                : List.of(SourceTree.root().resolve("trijet").toString(), "build", "--where");
        try {
            var built = ShortProcess.run(line, BUILD_TIMEOUT);
            if (!built.succeeded()) throw new IOException(built.output());
            return Path.of(built.output().lines().toList().getLast());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(String.join(" ", line) + " failed", e);
        }
    }

    /// For commands in this process that start nodes and tools: they find them as under the launcher, but without
    /// the optimizing compiler.
    public static void useBuild() throws IOException {
        var node = shortLivedArguments("server");
        System.setProperty("trijet.node.arguments", node);
        System.setProperty(
                "trijet.harness.arguments", shortLivedArguments("harness", "\"-Dtrijet.node.arguments=" + node + "\""));
    }

    /// Returns the path of a temporary argument file for that program.
    private static String shortLivedArguments(String module, String... options) throws IOException {
        var lines = new ArrayList<>(Files.readAllLines(BUILD.resolve(module + ".args")));
        lines.addAll(SHORT_LIVED);
        lines.addAll(List.of(options));
        var file = Files.createTempFile("trijet-" + module, ".args");
        file.toFile().deleteOnExit();
        return Files.write(file, lines).toString();
    }

    /// `options` are for the JVM.
    public static NodeCommand node(String... options) {
        return command("server", options);
    }

    /// The command line of the program whose `Main` is in this module.
    public static List<String> line(String module, String... arguments) {
        return command(module).program("io.trijet." + module + ".Main", List.of(arguments));
    }

    /// Starts any class on the class path of that program.
    public static NodeCommand command(String module, String... options) {
        var arguments = new ArrayList<>(List.of("@" + BUILD.resolve(module + ".args")));
        arguments.addAll(SHORT_LIVED);
        arguments.addAll(List.of(options));
        return new NodeCommand(JAVA, arguments);
    }

    /// Runs it to its end. Returns its exit code, a space, and all that it printed.
    public static String run(List<String> line) throws IOException, InterruptedException {
        var process = new ProcessBuilder(line).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() + " " + said;
    }

    /// Runs a command in this process. Returns its exit code, a line feed, and all that it printed.
    public static String runHere(Object command, String... arguments) {
        var said = new StringWriter();
        int code = CommandLineProgram.parserOf(command)
                .setOut(new PrintWriter(said, true))
                .setErr(new PrintWriter(said, true))
                .execute(arguments);
        return code + "\n" + said;
    }
}
