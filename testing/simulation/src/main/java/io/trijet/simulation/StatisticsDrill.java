// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicProducers;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;

/// Sends and consumes a known number of messages, and compares what `mqadmin` and the console report. Traffic is
/// counted by the node that served it, so it is summed over the nodes.
final class StatisticsDrill implements Drill {
    private static final String TOPIC = "counted";
    private static final String GROUP = "counters";

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final long sentCount;
    private final long committedCount;

    StatisticsDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "counter");
        queue = stage.createQueue(TOPIC, ClientRequests.KEPT, GROUP);
        sentCount = stage.chance.nextLong(2, 20);
        committedCount = stage.chance.nextLong(1, sentCount);
    }

    @Override
    public void run() {
        long before = sum(this::messagesIn);
        for (long number = 0; number < sentCount; number++) client.send(queue, "counted-" + number);
        long pulledCount = ClientRequests.messages(
                        client.succeed(queue.broker(), ClientRequests.pull(GROUP, queue, 0, 0)))
                .size();
        var commit = SimulatedConsumer.queueFields(GROUP, queue).add("commitOffset", committedCount);
        client.succeed(queue.broker(), ClientRequests.of(RequestCode.UPDATE_CONSUMER_OFFSET, commit));
        stage.pass(1_500);
        stage.expect("a shard counts its messages", sum(this::messagesIn) - before, sentCount);
        stage.expect("a topic's sends are counted", sum(node -> today(node, "TOPIC_PUT_NUMS", TOPIC)), sentCount);
        stage.expect(
                "a group's pulls are counted",
                sum(node -> today(node, "GROUP_GET_NUMS", TOPIC + "@" + GROUP)),
                pulledCount);
        stage.expect("a topic's producers are counted", sum(this::produced), sentCount);
        stage.expect("the day's traffic has the topic", sum(this::dayTraffic), sentCount);
        checkReader();
        recheck();
    }

    @Override
    public void recheck() {
        var name = new MessageQueue(TOPIC, queue.broker(), 0);
        var topic = client.json(queue.broker(), ClientRequests.of(RequestCode.GET_TOPIC_STATS_INFO, "topic", TOPIC));
        var range = Objects.requireNonNull(TopicStats.fromJson(topic).queues().get(name));
        stage.expect(
                "a topic's offsets are reported",
                List.of(range.minOffset(), range.maxOffset()),
                List.of(0L, sentCount));
        var group =
                client.json(queue.broker(), ClientRequests.of(RequestCode.GET_CONSUME_STATS, "consumerGroup", GROUP));
        var progress =
                Objects.requireNonNull(ConsumeStats.fromJson(group).queues().get(name));
        stage.expect(
                "a group's lag is reported",
                progress.brokerOffset() - progress.consumerOffset(),
                sentCount - committedCount);
    }

    private long sum(ToLongFunction<SimulatedMember> count) {
        return stage.cluster.members().stream().mapToLong(count).sum();
    }

    private long messagesIn(SimulatedMember node) {
        long count = ask(node, new ConsoleRequest.DescribeShardTotals()).messagesIn();
        var runtime = ask(node, new AdminRequest.BrokerRuntimeInfo()).table();
        stage.expect(
                "mqadmin and the console agree",
                runtime.getOrDefault("putMessageTimesTotal", ""),
                Long.toString(count));
        return count;
    }

    /// Returns the node's daily total of a statistic. An error response means that the node has counted nothing.
    private long today(SimulatedMember node, String name, String key) {
        var response = client.call(
                node,
                ClientRequests.of(
                        RequestCode.VIEW_BROKER_STATS_DATA,
                        "bname",
                        queue.broker(),
                        "statsName",
                        name,
                        "statsKey",
                        key));
        if (response.code() != ResponseCode.SUCCESS) return 0;
        return Json.readObject(response.body()).object("statsDay").orElseThrow().number("sum", 0);
    }

    private long produced(SimulatedMember node) {
        return ask(node, new ConsoleRequest.ProducersOfTopic(TOPIC)).producers().stream()
                .mapToLong(TopicProducers.Producer::messages)
                .sum();
    }

    private long dayTraffic(SimulatedMember node) {
        return ask(node, new AdminRequest.DescribeDayTraffic()).topics().stream()
                .filter(row -> row.name().equals(TOPIC))
                .mapToLong(DayTraffic.Row::messages)
                .sum();
    }

    private void checkReader() {
        long readerCount = sum(node -> ask(node, new ConsoleRequest.DescribeGroupActivity(GROUP)).queues().stream()
                .filter(row -> !row.reader().isEmpty())
                .count());
        stage.expect("a queue's reader is reported", readerCount, 1L);
    }

    private <T> T ask(SimulatedMember node, OperatorCall<T> call) {
        return stage.askAsConsole(node, queue.broker(), call);
    }
}
