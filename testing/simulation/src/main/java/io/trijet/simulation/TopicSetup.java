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
    private static final long RETRY_NANOS = 200 * RunPlan.MILLI;

    private final SimulatedClient caller;
    private final ArrayDeque<SimulatedClient.RequestSpec> requests = new ArrayDeque<>();

    TopicSetup(SimulatedClient caller, String topic, int queues, List<String> groups) {
        this(caller, List.of(topic), "", queues, groups.stream().map(GroupConfig::named));
    }

    TopicSetup(SimulatedClient caller, List<String> topics, String attributes, int queues, Stream<GroupConfig> groups) {
        this.caller = caller;
        var all = groups.toList();
        for (var broker : caller.cluster().initialShards()) {
            for (var topic : topics)
                requests.add(ask(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        topic(broker, topic, attributes, queues),
                        Response.NO_BODY));
            for (var group : all) {
                var body = Json.writeBytes(group.toJson());
                requests.add(ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.of("bname", broker), body));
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

    void add(SimulatedClient.RequestSpec request) {
        requests.add(request);
    }

    /// Repeats the requests until everything is created.
    void start() {
        var request = requests.peek();
        if (request == null) return;
        var leader = caller.cluster().leader();
        if (leader.isEmpty()) {
            retry();
            return;
        }
        caller.request(leader.get(), request, reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS) {
                requests.remove();
                start();
            } else {
                retry();
            }
        });
    }

    boolean isDone() {
        return requests.isEmpty();
    }

    private void retry() {
        caller.cluster().world().after(RETRY_NANOS, this::start);
    }

    private static SimulatedClient.RequestSpec ask(int code, Fields fields, MemorySegment body) {
        return new SimulatedClient.RequestSpec(code, fields, body, TIMEOUT_NANOS);
    }
}
