// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower's record is corrupted after it was written, and is first indexed from the file.
final class DamageBeforeIndexingTest {
    private static final String SEGMENT = "00000000000000000000";
    private static final String BODY = "first.";
    // Offsets from the start of the body.
    private static final int IN_BODY = 0;
    private static final int IN_TOPIC_LENGTH = 6;
    private static final int IN_TOPIC = 7;

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    @ParameterizedTest
    @ValueSource(ints = {IN_BODY, IN_TOPIC_LENGTH, IN_TOPIC})
    void the_record_is_repaired_before_it_is_indexed(int offset) {
        world.createTopic("T", 2);
        var leader = world.leader();
        var follower = world.node(world.node(0).leads() ? 1 : 0);
        var log = follower.machine().disk().directory("group-0").directory("log");
        var line = world.connect();
        int sent = world.postSend(leader, line, "T", 0, BODY, "");
        // These push the first record out of the log's memory.
        for (int i = 0; i < 4; i++) world.postSend(leader, line, "T", 1, "x".repeat(340_000), "");
        world.world.runUntil(() -> bodyAt(log.bytes(SEGMENT)) >= 0, SECOND);

        log.rot(SEGMENT, bodyAt(log.bytes(SEGMENT)) + offset, 1);
        world.world.runFor(80 * SECOND);

        assertThat(line.answer(sent).orElseThrow().code()).isZero();
        var pull = ConsumerWorld.pull("g", "T", 0, 0, 4, 0, "*", 1);
        var pulled = world.ask(follower, world.connect(), RequestCode.PULL_MESSAGE, pull);
        assertThat(ConsumerWorld.bodies(pulled)).containsExactly(BODY);
    }

    private static int bodyAt(byte[] segment) {
        return new String(segment, StandardCharsets.ISO_8859_1).indexOf(BODY);
    }
}
