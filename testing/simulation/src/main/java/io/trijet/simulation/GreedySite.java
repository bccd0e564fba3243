// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.sample.SampleFrames;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster that greedy clients visit. It gives each crowd a topic of its own, and a registered consumer that never
/// answers, so that requests to that client wait.
final class GreedySite {
    /// Enough for each lane to have an event loop of its own, so that one can block while the others read requests.
    private static final int LOOP_COUNT = 16;

    private static final int FILLERS_PER_SEGMENT = 4;

    final ScenarioCluster stage;
    private final SimulatedCluster cluster;
    private final SimulatedClient operator;
    private @Nullable GreedyCrowd deaf;
    private int crowdCount;

    private GreedySite(ScenarioCluster stage) {
        this.stage = stage;
        cluster = stage.cluster;
        operator = new SimulatedClient(cluster, new NodeId("operator"));
        stage.create(Volley.SPARE, "", SampleFrames.GROUP);
        cluster.members().forEach(SimulatedMember::sessions);
    }

    /// Forms the cluster.
    static GreedySite open(ScenarioCluster stage) throws IOException {
        for (var member : stage.cluster.members()) member.machine().loops(LOOP_COUNT);
        stage.form();
        return new GreedySite(stage);
    }

    /// Returns clients of the leader or of a follower. Their topic has a quota of messages per second, unless it is 0.
    GreedyCrowd newCrowd(boolean isAtLeader, int quota) {
        if (!cluster.isHealthy() || !cluster.members().stream().allMatch(SimulatedMember::acceptsClients))
            stage.awaitHealthy();
        // A generous charge that ends between two censuses would cancel out the new ones.
        stage.await("the requests of earlier clients end", this::hasNoRequests);
        var topic = "topic-" + ++crowdCount;
        create(topic, quota);
        var leader = stage.leader(SimulatedCluster.SHARD);
        var node = isAtLeader ? leader : stage.any(followers());
        deaf = new GreedyCrowd(cluster, stage.chance.nextBoolean() ? node : leader, topic, ++crowdCount);
        deaf.send(
                SampleFrames.of(RequestCode.HEART_BEAT).replace(SampleFrames.SENDER, SampleFrames.CLIENT), false, true);
        stage.pass(100);
        return new GreedyCrowd(cluster, node, topic, ++crowdCount);
    }

    List<SimulatedMember> followers() {
        var leader = stage.leader(SimulatedCluster.SHARD);
        return cluster.members().stream().filter(member -> member != leader).toList();
    }

    /// Closes the connections of the crowd and of its consumer that never answers.
    void dismiss(GreedyCrowd crowd) {
        crowd.disconnect();
        if (deaf != null) deaf.disconnect();
    }

    private boolean hasNoRequests() {
        for (var member : cluster.members()) {
            var budget = member.machine().environment().memory();
            if (budget.usedBytes(MemoryShare.REQUESTS) + budget.usedBytes(MemoryShare.POLLS) > 0) return false;
        }
        return true;
    }

    private void create(String topic, int quota) {
        var setup = new TopicSetup(operator, topic, 1, List.of());
        var rates = new TreeMap<String, String>();
        for (var kind : List.of(QuotaKind.MESSAGES_IN, QuotaKind.MESSAGES_OUT)) rates.put(kind.key(), kind.text(quota));
        var change = new SettingsChange(rates, List.of()).encode();
        if (quota > 0)
            setup.add(ClientRequests.of(RequestCode.CHANGE_SETTINGS, Fields.of("scope", "topic:" + topic), change));
        setup.start();
        stage.await("a topic is created", setup::isDone);
    }

    /// Sends more than the current segment of the log has room for, without waiting for the responses.
    void fillSegment(GreedyCrowd crowd) {
        var queue = new QueueId(SimulatedCluster.SHARD, crowd.topic, 0);
        int bytes = Math.toIntExact(cluster.plan().segmentBytes() / FILLERS_PER_SEGMENT);
        for (int number = 0; number < FILLERS_PER_SEGMENT; number++)
            operator.request(
                    stage.leader(SimulatedCluster.SHARD),
                    ClientRequests.send(queue, "filler-" + number, bytes, MessageProperties.NONE),
                    _ -> {});
    }

    /// Sends one batch of messages that the samples' filter selects to the crowd's topic.
    void publish(GreedyCrowd crowd, int count) {
        var tags = MessageProperties.of(PropertyNames.TAGS, SampleFrames.TAG);
        var parts = Collections.nCopies(count, new BatchBody.Part(0, MemorySegment.ofArray(new byte[1]), tags));
        var header = SampleFrames.of(RequestCode.SEND_BATCH_MESSAGE)
                .replace(SampleFrames.TOPIC, crowd.topic)
                .frame(HeaderEncoding.JSON, 0, 0)
                .fields();
        var batch = ClientRequests.of(RequestCode.SEND_BATCH_MESSAGE, header, BatchBody.encode(parts));
        operator.request(stage.leader(SimulatedCluster.SHARD), batch, _ -> {});
    }
}
