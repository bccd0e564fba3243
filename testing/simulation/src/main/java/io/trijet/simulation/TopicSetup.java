// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;

/// Creates the clients' topic and groups on each shard, as `mqadmin` does.
final class TopicSetup {
    private static final long TIMEOUT_NANOS = 3_000 * RunPlan.MILLI;
    private static final long AGAIN_NANOS = 200 * RunPlan.MILLI;

    private final SimulatedClient caller;
    private final ArrayDeque<SimulatedClient.Ask> asks = new ArrayDeque<>();

    TopicSetup(SimulatedClient caller, String topic, int queues, List<String> groups) {
        this(caller, List.of(topic), "", queues, groups.stream().map(GroupConfig::named));
    }

    TopicSetup(SimulatedClient caller, List<String> topics, String attributes, int queues, Stream<GroupConfig> groups) {
        this.caller = caller;
        var all = groups.toList();
        for (var broker : caller.cluster().initialShards()) {
            for (var topic : topics)
                asks.add(ask(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        topic(broker, topic, attributes, queues),
                        Response.NO_BODY));
            for (var group : all) {
                var body = Json.writeBytes(group.toJson());
                asks.add(ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.of("bname", broker), body));
            }
        }
    }

    private static Fields topic(String broker, String topic, String attributes, int queues) {
        return Fields.builder()
                .add("bname", broker)
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", queues)
                .add("writeQueueNums", queues)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("topicSysFlag", 0)
                .add("order", "false")
                .add("attributes", attributes)
                .build();
    }

    void add(SimulatedClient.Ask ask) {
        asks.add(ask);
    }

    /// Repeats the requests until everything is created.
    void start() {
        var ask = asks.peek();
        if (ask == null) return;
        var leader = caller.cluster().leader();
        if (leader.isEmpty()) {
            again();
            return;
        }
        caller.ask(leader.get(), ask, reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS) {
                asks.remove();
                start();
            } else {
                again();
            }
        });
    }

    boolean isDone() {
        return asks.isEmpty();
    }

    private void again() {
        caller.cluster().world().after(AGAIN_NANOS, this::start);
    }

    private static SimulatedClient.Ask ask(int code, Fields fields, MemorySegment body) {
        return new SimulatedClient.Ask(code, fields, body, TIMEOUT_NANOS);
    }
}
