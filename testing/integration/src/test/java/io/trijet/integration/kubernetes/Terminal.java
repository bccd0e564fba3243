// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// An operator's shell, in a directory with copies of the chart and the Kubernetes file. It inherits no variable but
/// the PATH, so `kubectl` and `helm` reach no cluster but the test's.
record Terminal(Path home, Path programs, Path kubeconfig) {
    static Terminal open(Path home, Path programs, Path kubeconfig) throws IOException, InterruptedException {
        var copy = Files.createDirectories(home.resolve("package")).toString();
        var original = SourceTree.root().resolve("package");
        ShortProcess.require("cp", "-r", original + "/helm", original + "/kubernetes", copy);
        return new Terminal(home, programs, kubeconfig);
    }

    private List<String> line(String commands) {
        return List.of(
                "env",
                "-i",
                "--chdir=" + home,
                "HOME=" + home,
                "KUBECONFIG=" + kubeconfig,
                "PATH=" + programs + ":" + System.getenv("PATH"),
                "bash",
                "-ec",
                commands);
    }

    ShortProcess attempt(String commands) throws IOException, InterruptedException {
        return ShortProcess.run(line(commands), Duration.ofMinutes(5));
    }

    /// The output of commands that must succeed.
    String run(String commands) throws IOException, InterruptedException {
        var result = attempt(commands);
        assertThat(result.succeeded()).as("%s%n%s", commands, result.output()).isTrue();
        return result.output();
    }

    /// The output of commands that must fail.
    String rejected(String commands) throws IOException, InterruptedException {
        var result = attempt(commands);
        assertThat(result.succeeded()).as("%s%n%s", commands, result.output()).isFalse();
        return result.output();
    }

    BackgroundCommand start(String commands, Path log) throws IOException {
        return BackgroundCommand.start(log, line(commands));
    }

    void write(String file, String text) throws IOException {
        Files.writeString(home.resolve(file), text);
    }
}
