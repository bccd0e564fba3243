// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The drill of `docs/mirror.md`, with its commands as they stand there, between two clusters of three nodes.
@Tag("long")
@Tag("patient")
final class MirrorPageTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /// What the commands print, all of which must end with 0.
    private static String type(String block, TestCluster second) throws Exception {
        var printed = new StringBuilder();
        for (var line : block.lines().toList()) {
            var words = line.substring("trijet ".length())
                    .replace("10.0.0.1:9876", SharedCluster.namesrv())
                    .replace("10.9.0.1:9876", second.namesrv())
                    .split(" ", -1);
            var said = Programs.run(Programs.line("tools", words));
            assertThat(said).as(line).startsWith("0 ");
            printed.append(said);
        }
        return printed.toString();
    }

    /// Where each message is that `consume` has printed.
    private static List<String> consumed(String printed, String body) {
        return printed.lines()
                .filter(line -> line.contains(" offset ") && line.contains(body))
                .map(line -> line.replaceAll(".*?(broker-./. offset [0-9]+).*", "$1"))
                .toList();
    }

    @Test
    void a_group_gets_each_message_once_across_a_switchover_and_a_switch_back() throws Exception {
        var blocks = BLOCK.matcher(Files.readString(SourceTree.root().resolve("docs/mirror.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).hasSize(5);
        try (var second = TestCluster.raft().patient().start()) {
            var before = consumed(type(blocks.get(0), second), "first");
            assertThat(type(blocks.get(1), second)).contains("10 messages copied", "0 pending");
            assertThat(consumed(type(blocks.get(2), second), "first"))
                    .hasSize(6)
                    .doesNotContainAnyElementsOf(before);
            assertThat(type(blocks.get(3), second)).contains(" 0 messages copied", "5 messages copied");

            var last = type(blocks.get(4), second);
            assertThat(consumed(last, "second")).hasSize(5);
            assertThat(consumed(last, "first")).isEmpty();
        }
    }
}
