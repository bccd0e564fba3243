// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests that follow the acknowledgement of a batch, while the leader still indexes it in steps.
final class AcknowledgedBatchTest {
    private static final int MESSAGE_COUNT = 1_500;
    private static final String PROPERTIES = "note\u0001" + "x".repeat(400) + "\u0002";

    private final ConsumerWorld world = ConsumerWorld.single();
    private final ConsumerWorld.Node leader = world.leader();
    private final ClientLine line = world.connect();

    @BeforeEach
    void sendBatch() {
        world.createTopic("T", 1);
        world.heartbeat(leader, line, "c", "g", "T", "*");
        world.settle();
        int send = world.postBatch(leader, line, "T", Collections.nCopies(MESSAGE_COUNT, "m"), _ -> PROPERTIES);
        assertThat(world.world.runUntil(() -> line.answer(send).isPresent(), 30 * SECOND))
                .isTrue();
    }

    private Frame ask(int code, String... fields) {
        var response = world.ask(leader, line, code, Fields.of(fields));
        assertThat(response.code()).as(String.valueOf(response.remark())).isEqualTo(ResponseCode.SUCCESS);
        return response;
    }

    @Test
    void the_topics_statistics_include_the_batch() {
        var statistics = ask(RequestCode.GET_TOPIC_STATS_INFO, "topic", "T");

        assertThat(maxOffset(statistics)).isEqualTo(MESSAGE_COUNT);
    }

    @Test
    void a_query_is_answered_from_what_is_indexed_if_indexing_takes_too_long() {
        leader.machine.disk().readTakes(MILLI);
        var producer = world.connect();
        int lastSend = 0;
        for (int i = 0; i < 150; i++) lastSend = world.postSend(leader, producer, "T", 0, "x".repeat(32 << 10), "");
        int awaited = lastSend;
        assertThat(world.world.runUntil(() -> producer.answer(awaited).isPresent(), 30 * SECOND))
                .isTrue();

        var statistics = ask(RequestCode.GET_TOPIC_STATS_INFO, "topic", "T");

        assertThat(maxOffset(statistics)).isBetween((long) MESSAGE_COUNT, MESSAGE_COUNT + 149L);
    }

    private static long maxOffset(Frame statistics) {
        var queues = TopicStats.fromJson(Json.read(statistics.body())).queues();
        return queues.firstEntry().getValue().maxOffset();
    }

    @Test
    void a_reset_to_the_end_skips_the_batch() {
        var reset = ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, "topic", "T", "group", "g", "timestamp", "-1");

        assertThat(ConsumerWorld.text(reset.body())).contains(":" + MESSAGE_COUNT);
    }

    @Test
    void a_query_is_answered_from_what_is_indexed_if_there_is_no_room_for_it_to_wait() {
        var parked = leader.broker().parts().requests().parkingRoom().limit();
        assertThat(parked.tryAcquire(Long.MAX_VALUE / 2)).isTrue();

        var statistics = ask(RequestCode.GET_TOPIC_STATS_INFO, "topic", "T");

        assertThat(maxOffset(statistics)).isLessThan(MESSAGE_COUNT);
    }
}
