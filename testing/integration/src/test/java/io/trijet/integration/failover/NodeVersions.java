// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.earlier.EarlierBuild;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// Decides whether the next node that starts runs a released version or this one. It begins with the released one,
/// which is built once from this repository's history. That takes minutes.
final class NodeVersions {
    private final NodeCommand present = Programs.node();
    private final Path released;
    /// The JVM arguments, which each start of a node reads anew.
    private final Path arguments;

    NodeVersions(String commit, Path directory) throws Exception {
        var sources = EarlierBuild.of(SourceTree.root(), commit).directory();
        assertThat(Programs.run(List.of(sources.resolve("trijet").toString(), "server", "--help")))
                .startsWith("0 ");
        try (var files = Files.find(sources.resolve(".trijet"), 2, (file, _) -> file.endsWith("server.args"))) {
            released = files.findFirst().orElseThrow();
        }
        arguments = Files.copy(released, directory.resolve("node.args"));
    }

    NodeCommand command() {
        return new NodeCommand(present.java(), List.of("@" + arguments, "-XX:TieredStopAtLevel=1"));
    }

    void select(boolean isCurrent) throws IOException {
        var current = Path.of(present.jvmArguments().getFirst().substring(1));
        Files.copy(isCurrent ? current : released, arguments, StandardCopyOption.REPLACE_EXISTING);
    }
}
