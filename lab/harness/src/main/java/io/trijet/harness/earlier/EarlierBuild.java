// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.machine.UserCache;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// The sources of a commit in a separate directory, where its launcher builds them. Cached for later runs.
public record EarlierBuild(Path directory, String commit) {
    private static final String CHECKOUT = "trijet.checkout";

    /// Returns the checkout whose launcher started this process. `option` names what needs it, for the error.
    public static Path checkout(String option) throws Failure {
        var place = System.getProperty(CHECKOUT);
        if (place == null)
            throw new Failure(
                    ExitCode.USAGE, option + " needs the project's sources", "run ./trijet from a git checkout");
        return Path.of(place);
    }

    /// Returns the sources of a commit in the checkout's repository, extracting them to the user's cache if needed.
    /// `name` is any git revision.
    public static EarlierBuild of(Path checkout, String name) throws Failure, InterruptedException {
        return of(checkout, name, UserCache.directory().resolve("commits"));
    }

    static EarlierBuild of(Path checkout, String name, Path cache) throws Failure, InterruptedException {
        var commit = commit(checkout, name);
        var directory = cache.resolve(commit);
        if (!Files.exists(directory)) extract(checkout, commit, cache, directory);
        return new EarlierBuild(directory, commit);
    }

    /// Builds the commit, unless an earlier run did. Returns the command that starts its nodes with its own JVM
    /// options. It creates no AOT caches, which take minutes.
    public NodeCommand nodes() throws Failure, InterruptedException {
        return nodesIn(home());
    }

    /// Builds the commit and trains its AOT caches, unless an earlier run did. Returns the command that starts its
    /// nodes with its own JVM options.
    public NodeCommand trainedNodes() throws Failure, InterruptedException {
        build();
        var home = home();
        if (!Files.exists(home.resolve("server.aot")))
            throw new Failure(
                    ExitCode.CONFIGURATION,
                    "found no trained build of " + commit,
                    "choose a commit that has './trijet build --where', or delete " + directory + " and retry");
        return nodesIn(home);
    }

    private Path home() throws Failure, InterruptedException {
        return directory.resolve(build("--where"));
    }

    private static NodeCommand nodesIn(Path home) {
        return NodeCommand.ofBuild(home.resolve("server.args"));
    }

    /// Runs the commit's `trijet build`, and returns its standard output.
    private String build(String... options) throws Failure, InterruptedException {
        var launcher = new ProcessBuilder(directory.resolve("trijet").toString(), "build")
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        launcher.command().addAll(List.of(options));
        // An AOT cache works only with the JDK that created it.
        launcher.environment().put("TRIJET_JDK", System.getProperty("java.home"));
        try {
            var process = launcher.start();
            process.getOutputStream().close();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() != 0) throw new IOException("its launcher exited with code " + process.exitValue());
            return output;
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.CONFIGURATION, commit + " cannot be built: " + e.getMessage(), "choose a later commit", e);
        }
    }

    private static String commit(Path checkout, String name) throws Failure, InterruptedException {
        var git = new ProcessBuilder(
                        "git", "-C", checkout.toString(), "rev-parse", "--verify", "--short=12", name + "^{commit}")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            var process = git.start();
            var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() == 0) return said;
        } catch (IOException e) {
            throw new Failure(ExitCode.CONFIGURATION, "git could not be started: " + e.getMessage(), "install git", e);
        }
        throw new Failure(
                ExitCode.USAGE, checkout + " has no commit '" + name + "'", "git log --oneline lists the commits");
    }

    /// Extracts the commit to a temporary directory, and renames that to `directory` when it is complete.
    private static void extract(Path checkout, String commit, Path cache, Path directory)
            throws Failure, InterruptedException {
        try {
            Files.createDirectories(cache);
            var part = Files.createTempDirectory(cache, "part-");
            try {
                var archive = new ProcessBuilder("git", "-C", checkout.toString(), "archive", commit);
                var unpack = new ProcessBuilder("tar", "-x", "-C", part.toString());
                for (var program : List.of(archive, unpack)) program.redirectError(ProcessBuilder.Redirect.INHERIT);
                unpack.redirectOutput(new File("/dev/null"));
                for (var process : ProcessBuilder.startPipeline(List.of(archive, unpack)))
                    if (process.waitFor() != 0)
                        throw new IOException("git archive or tar exited with code " + process.exitValue());
                Files.move(part, directory, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                if (Files.exists(part)) ClusterDirectory.deleteTree(part);
            }
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.CONFIGURATION,
                    "the sources of " + commit + " cannot be cached in " + cache + ": " + e.getMessage(),
                    "set XDG_CACHE_HOME to use another directory",
                    e);
        }
    }
}
