// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.RequestCode;
import io.trijet.simulation.checker.QueueId;
import java.util.List;

/// Deletes topics of different lengths, lets retention pass the deletion several times, and creates them again.
/// Consumers that start in the empty queues must receive every new message. Needs a short retention.
final class RecreationDrill implements Drill {
    /// These names have the same hash, so they share whatever the nodes keep by hash.
    private static final List<String> TOPICS = List.of("reused-AaAa", "reused-AaBB", "reused-BBBB");

    private static final String GROUP = "reusers";
    private static final int EXPIRY_COUNT = 3;

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final LogExpiry log;
    private final String shard;
    private final List<QueueId> queues;
    private int round;

    RecreationDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "reuser");
        log = new LogExpiry(stage, client);
        shard = stage.any(stage.cluster.shards());
        queues = TOPICS.stream().map(topic -> new QueueId(shard, topic, 0)).toList();
    }

    @Override
    public void run() {
        for (var queue : queues) {
            stage.create(queue.topic(), "", GROUP);
            for (int count = stage.chance.nextInt(1, 12); count > 0; count--) client.send(queue, "old");
        }
        for (var topic : TOPICS)
            for (var each : stage.cluster.shards())
                client.succeed(each, ClientRequests.of(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", topic));
        for (int count = 0; count < EXPIRY_COUNT; count++) log.expire(shard);
        for (var topic : TOPICS) stage.create(topic, "");
        recheck();
    }

    @Override
    public void recheck() {
        var id = "new-" + round++;
        for (var queue : queues) {
            stage.expect("a recreated topic has no old messages", pop(queue), List.of());
            client.send(queue, id);
            stage.expect("a recreated topic delivers its new messages", pop(queue), List.of(id));
        }
    }

    private List<String> pop(QueueId queue) {
        var response = client.call(shard, ClientRequests.pop(GROUP, queue, PopGroup.FOREVER_MILLIS, 500));
        var popped = PopProtocol.popped(shard, response);
        for (var message : popped) client.succeed(shard, PopProtocol.acknowledge(GROUP, message));
        return popped.stream().map(message -> message.given().message().id()).toList();
    }
}
