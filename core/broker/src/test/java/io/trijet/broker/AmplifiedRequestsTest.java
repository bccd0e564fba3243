// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Requests whose records or responses can be many times as large as they are.
final class AmplifiedRequestsTest {
    private final ConsumerWorld world =
            ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_BYTES, 1 << 20));
    private final ClientLine line = world.connect();

    @Test
    void a_long_name_is_not_logged_for_each_acknowledgement() {
        world.createTopic("T", 1);
        var name = "x".repeat(20_000);
        for (var batch : List.of(batch("g", "T"), batch(name, "T"), batch("g", name)))
            assertThat(ask(RequestCode.BATCH_ACK_MESSAGE, batch)).isZero();

        assertThat(world.send("T", 0, "after").code()).isZero();
    }

    @Test
    void acknowledgements_of_one_pass_count_as_pending_bytes() {
        var sent = IntStream.range(0, 10)
                .mapToObj(_ ->
                        world.post(world.leader(), line, RequestCode.BATCH_ACK_MESSAGE, Fields.NONE, batch("g", "T")))
                .toList();
        world.settle();

        assertThat(sent.stream().map(each -> line.answer(each).orElseThrow().code()))
                .startsWith(ResponseCode.SUCCESS)
                .endsWith(ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void a_member_list_fails_once_its_repeated_subscriptions_exceed_the_console_limit() {
        var results = new ArrayList<Result>();
        var node = world.leader();
        for (int i = 0; i < 3; i++) {
            world.heartbeat(node, world.connect(), "c" + i, "g", "T", "x".repeat(800_000));
            node.broker()
                    .requests()
                    .submitTo(
                            node.machine.id(),
                            ConsumerWorld.SHARD,
                            new ConsoleRequest.MembersOfGroup("g"),
                            results::add);
            world.settle();
        }

        assertThat(results).extracting(Result::code).containsExactly(0, 0, ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void a_list_of_producers_ends_at_the_largest_frame() {
        var groups = IntStream.range(0, 256).mapToObj(i -> "p" + i).toList();
        for (int i = 0; i < 200; i++) {
            var heartbeat = new Heartbeat("x".repeat(250) + i, groups, List.of(), 0, false);
            world.ask(world.leader(), world.connect(), RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
            if (i == 0)
                assertThat(ask(RequestCode.GET_ALL_PRODUCER_INFO, MemorySegment.NULL))
                        .isZero();
        }

        assertThat(ask(RequestCode.GET_ALL_PRODUCER_INFO, MemorySegment.NULL)).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void the_statuses_of_consumers_are_gathered_up_to_the_largest_frame() {
        var consumers = IntStream.range(0, 8).mapToObj(_ -> world.connect()).toList();
        for (var each : consumers) world.heartbeat(world.leader(), each, "c" + each.remote(), "g", "T", "*");
        world.settle();
        int asked = world.post(
                world.leader(),
                line,
                RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
                Fields.of("topic", "T", "group", "g"));
        world.world.runFor(ConsumerWorld.SECOND);

        var status = ConsumerWorld.bytes("{\"messageQueueTable\":{{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\""
                + "x".repeat(3 << 20) + "\"}:0}}");
        for (var each : consumers)
            world.respond(world.leader(), each, each.pushes().getLast(), 0, status);
        world.settle();

        assertThat(line.answer(asked).orElseThrow().remark()).contains("one client at a time");
    }

    @Test
    void a_configuration_has_a_limited_number_of_lines() {
        for (int count : new int[] {10_000, 10_001}) {
            var answer = world.ask(
                    world.leader(),
                    line,
                    RequestCode.UPDATE_BROKER_CONFIG,
                    Fields.NONE,
                    ConsumerWorld.bytes("a\n".repeat(count)));
            assertThat(String.valueOf(answer.remark()).contains("10000 lines")).isEqualTo(count > 10_000);
        }
    }

    private int ask(int code, MemorySegment body) {
        return world.ask(world.leader(), line, code, Fields.NONE, body).code();
    }

    /// Encodes 10,000 acknowledgements below the group's offset, which count as repetitions.
    private static MemorySegment batch(String group, String topic) {
        var all = new BitSet();
        all.set(0, 10_000);
        return new BatchAck(ConsumerWorld.SHARD, List.of(new BatchAck.Entry(group, topic, 0, -10_000, 1, all)))
                .encode();
    }
}
