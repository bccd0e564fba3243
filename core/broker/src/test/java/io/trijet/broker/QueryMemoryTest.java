// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What the queries of tools keep and return counts in the share `REQUESTS`, which is full in these tests.
final class QueryMemoryTest {
    private static final String FULL = "memory budget for requests";

    private final ConsumerWorld world = ConsumerWorld.single();
    private final ConsumerWorld.Node node = world.leader();
    private final ClientLine tool = world.connect();
    private final MemoryBudget budget = node.machine.environment().memory();
    private final MemoryAccount others = budget.open(MemoryHolder.HTTP_RESPONSES);

    @AfterEach
    void nothing_stays_reserved() {
        others.set(0);
        world.world.runFor(11 * ConsumerWorld.SECOND);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void only_a_large_list_of_connections_needs_room() {
        world.heartbeat(node, world.connect(), "a", "small", "T", "*");
        world.heartbeat(node, world.connect(), "b", "large", "T", "x".repeat(800_000));
        int code = RequestCode.GET_CONSUMER_CONNECTION_LIST;
        assertThat(ask(code, Fields.of("consumerGroup", "large")).code()).isZero();

        fill();

        assertThat(ask(code, Fields.of("consumerGroup", "small")).code()).isZero();
        assertThat(ask(code, Fields.of("consumerGroup", "large")).remark()).contains(FULL);
    }

    @Test
    void key_values_count_with_their_escapes() {
        for (int i = 0; i < 50; i++) {
            var entry = Fields.builder().add("namespace", "n").add("key", i).add("value", "\1".repeat(4096));
            ask(RequestCode.PUT_KV_CONFIG, entry.build());
        }
        fill();

        assertThat(ask(RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", "n"))
                        .remark())
                .contains(FULL);
    }

    @Test
    void gathered_statuses_count_while_a_consumer_is_silent() {
        var consumer = world.connect();
        world.heartbeat(node, consumer, "a", "g", "T", "*");
        world.heartbeat(node, world.connect(), "silent", "g", "T", "*");
        var status = ConsumerWorld.bytes("{\"messageQueueTable\":{{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\""
                + "x".repeat(3 << 20) + "\"}:0}}");
        fill();
        int asked = 0;
        for (int i = 0; i < 6; i++) {
            asked = world.post(
                    node,
                    tool,
                    RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
                    Fields.of("topic", "T", "group", "g"));
            world.world.runFor(ConsumerWorld.SECOND / 10);
            world.respond(node, consumer, consumer.pushes().getLast(), 0, status);
        }
        world.world.runFor(ConsumerWorld.SECOND / 10);

        assertThat(tool.answer(asked).orElseThrow().remark()).contains(FULL);
    }

    @Test
    void large_requests_wait_only_within_the_budget() {
        world.heartbeat(node, world.connect(), "silent", "g", "T", "*");
        var fields = Fields.of("consumerGroup", "g", "clientId", "silent");

        assertThat(burst(3, RequestCode.GET_CONSUMER_RUNNING_INFO, fields, MemorySegment.ofArray(new byte[1 << 20])))
                .containsExactly(ResponseCode.CONSUME_MSG_TIMEOUT, ResponseCode.SYSTEM_BUSY, ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void messages_to_resend_are_read_only_within_the_budget() {
        world.createTopic("T", 1);
        var id = String.valueOf(world.send("T", 0, "x".repeat(30_000)).fields().get("msgId"));
        var fields = Fields.of("consumerGroup", "offline", "msgId", id);

        assertThat(burst(100, RequestCode.CONSUME_MESSAGE_DIRECTLY, fields, MemorySegment.NULL))
                .containsOnly(ResponseCode.SYSTEM_ERROR, ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void searches_for_the_most_traffic_run_only_within_the_budget() {
        for (int i = 0; i < 30; i++) {
            world.createTopic("T" + i, 1);
            world.send("T" + i, 0, "m");
        }

        assertThat(burst(1000, RequestCode.GET_DAY_TRAFFIC, Fields.NONE, MemorySegment.NULL))
                .containsOnly(ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void a_groups_activity_ends_at_more_queues_than_the_console_reads() {
        var wanted = IntStream.range(0, 33)
                .mapToObj(i -> Subscription.ofTags("T" + i, "*", 1))
                .toArray(Subscription[]::new);
        for (var each : wanted) world.createTopic(each.topic(), 1024);
        world.heartbeat(node, world.connect(), "c", "g", MessageModel.CLUSTERING, wanted);
        var results = new ArrayList<Result>();

        node.broker()
                .requests()
                .submitTo(
                        node.machine.id(),
                        ConsumerWorld.SHARD,
                        new ConsoleRequest.DescribeGroupActivity("g"),
                        results::add);
        world.settle();

        assertThat(results.getFirst().remark()).contains("more than 32768 queues");
    }

    private void fill() {
        others.set(budget.limitBytes(MemoryShare.REQUESTS));
    }

    private Frame ask(int code, Fields fields) {
        return world.ask(node, tool, code, fields);
    }

    /// Fills the share, sends equal requests at once, and returns their response codes.
    private List<Integer> burst(int count, int code, Fields fields, MemorySegment body) {
        world.settle();
        fill();
        var sent = IntStream.range(0, count)
                .mapToObj(_ -> world.post(node, tool, code, fields, body))
                .toList();
        world.world.runFor(11 * ConsumerWorld.SECOND);
        return sent.stream().map(each -> tool.answer(each).orElseThrow().code()).toList();
    }
}
