// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The channels, bytes and frequencies of the reports that nodes of released versions expect from each other.
final class NodeReportsOnTheWireTest {
    private static final String NUMBER = "[0-9a-f]{16}";

    /// What node 0 has sent to node 1 on each channel, in hexadecimal.
    private final Map<String, List<String>> sent = new HashMap<>();

    /// Records the ten seconds after node 0 has restarted.
    private void restartAndRecord(ConsumerWorld world) {
        world.node(0).kill();
        world.network.whenSent((from, to, channel, head) -> {
            if (from.equals(world.node(0).machine.id())
                    && to.equals(world.node(1).machine.id()))
                sent.computeIfAbsent(channel, _ -> new ArrayList<>())
                        .add(HexFormat.of().formatHex(head.toArray(ValueLayout.JAVA_BYTE)));
        });
        world.node(0).start();
        world.world.runFor(10 * SECOND);
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private void assertSent(String channel, int minCount, int maxCount, String pattern) {
        assertThat(sent.get(channel))
                .as(channel)
                .hasSizeBetween(minCount, maxCount)
                .allSatisfy(message -> assertThat(message).matches(pattern));
    }

    private void assertReportsOfEveryLevel() {
        assertThat(sent.get("client addresses")).containsExactly(hex("1 127.0.0.1:10911"), hex("0 127.0.0.1:10911"));
        assertSent("cluster memory", 10, 11, NUMBER + "(00" + NUMBER + ")?");
        assertSent("peer reports", 20, 23, "0100" + NUMBER.repeat(5));
        assertSent("wall clocks", 10, 13, "0[12]" + NUMBER.repeat(3));
    }

    @Test
    void a_node_of_an_upgraded_cluster_sends_each_report_in_its_released_layout() {
        restartAndRecord(ConsumerWorld.of(ReplicationMode.RAFT, 3));

        assertReportsOfEveryLevel();
        var settings = "retention=259200000 retention-size=9223372036854775807 archive-grace=604800000"
                + " transaction-check-max=15 archive=";
        assertSent("cluster retention", 10, 11, "0000010000" + hex(settings));
        assertSent("link reports", 49, 52, "01" + NUMBER.repeat(3) + "000000000000");
        assertThat(sent).as("before the first membership change").doesNotContainKeys("cluster disks", "cluster nodes");
    }

    @Test
    void a_node_sends_no_report_that_needs_a_higher_level_to_the_first_version() {
        restartAndRecord(ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3));

        assertReportsOfEveryLevel();
        assertThat(sent).doesNotContainKeys("cluster retention", "link reports", "cluster disks", "cluster nodes");
    }
}
