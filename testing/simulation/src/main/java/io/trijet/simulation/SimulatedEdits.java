// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.SettingScope;
import io.trijet.world.World;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// An operator who edits the cluster during the other faults (`EDIT_SETTINGS`): sets and unsets `retention` and
/// `retention-size` for the cluster or a node, adds queues to the clients' topic, and raises and lowers the topic's own
/// retention time and size.
///
/// The topic's size limit is never set below the plan's, and the topic has the plan's attributes again at the end.
final class SimulatedEdits {
    private static final long MAX_PAUSE_NANOS = 3 * RunPlan.SECOND;
    private static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    private final World world;
    private final RunPlan plan;
    private final RandomGenerator chance;
    private final SimulatedClient client;
    private int queues;
    private boolean isStopped;
    /// The last edit of the topic.
    private TopicSetup topicEdit;

    private SimulatedEdits(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        plan = cluster.plan();
        chance = world.random("edits");
        client = new SimulatedClient(cluster, new NodeId("editor"));
        queues = plan.queues();
        topicEdit = new TopicSetup(client, List.of(), "", queues, Stream.empty());
    }

    /// Starts editing if the plan includes `EDIT_SETTINGS`. Returns an action that stops the edits and restores the
    /// topic's planned attributes.
    static Runnable start(SimulatedCluster cluster, LivenessChecks demands) {
        if (!cluster.plan().faults().contains(Fault.EDIT_SETTINGS)) return () -> {};
        var edits = new SimulatedEdits(cluster);
        edits.later();
        return () -> edits.finish(demands);
    }

    private void finish(LivenessChecks demands) {
        isStopped = true;
        demands.await("the last edit of the topic is done", 90 * RunPlan.SECOND, topicEdit::isDone);
        // A request that timed out may still be in flight.
        world.runFor(TIMEOUT_NANOS);
        editTopic(plan.keeping().topicAttributes());
        demands.await("the topic is as planned again", 90 * RunPlan.SECOND, topicEdit::isDone);
    }

    private void later() {
        world.after(chance.nextLong(MAX_PAUSE_NANOS), () -> {
            if (isStopped) return;
            if (chance.nextInt(3) > 0) editSettings();
            else if (topicEdit.isDone()) editTopic();
            later();
        });
    }

    private void editSettings() {
        var members = cluster.members();
        var node = members.get(chance.nextInt(members.size())).id();
        var scope = chance.nextInt(4) == 0 ? SettingScope.ofNode(node.name()) : SettingScope.CLUSTER;
        var limits = plan.keeping().varied(chance, plan.segmentBytes());
        var values = new TreeMap<String, String>();
        values.put(ConfigurationFiles.RETENTION, Long.toString(limits.keep().toMillis()));
        values.put(ConfigurationFiles.RETENTION_SIZE, Long.toString(limits.maxBytes()));
        var change = chance.nextInt(3) == 0
                ? new SettingsChange(new TreeMap<>(), List.copyOf(values.keySet()))
                : new SettingsChange(values, List.of());
        var request = new SimulatedClient.RequestSpec(
                RequestCode.CHANGE_SETTINGS, Fields.of("scope", scope.toString()), change.encode(), TIMEOUT_NANOS);
        cluster.leader()
                .ifPresent(leader -> client.request(leader, request, reply -> {
                    if (reply instanceof SimulatedClient.Reply.Answered(var frame)
                            && frame.code() == ResponseCode.SUCCESS)
                        cluster.situations().met(Situation.RETENTION_EDITED);
                }));
    }

    /// Changes the topic's queue count or retention. The retention stays fixed with `ADD_SHARD`, because a new
    /// shard copies the current attributes and later edits do not reach it.
    private void editTopic() {
        if (chance.nextBoolean()) queues++;
        boolean mayVary = !plan.faults().contains(Fault.ADD_SHARD);
        editTopic(plan.keeping().topicAttributes(mayVary ? 1 << chance.nextInt(3) : 1));
        cluster.situations().met(Situation.TOPIC_EDITED);
    }

    private void editTopic(String attributes) {
        topicEdit = new TopicSetup(client, List.of(SimulatedLoad.TOPIC), attributes, queues, Stream.empty());
        topicEdit.start();
    }
}
