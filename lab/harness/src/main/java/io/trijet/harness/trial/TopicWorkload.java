// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.util.ArrayList;
import java.util.List;

/// Creates topics and consumer groups during faults, as RocketMQ's own tools do, and records which were acknowledged.
/// Single-threaded.
public final class TopicWorkload {
    private static final int QUEUES = 3;

    private final ClusterPlan plan;
    private final String run;
    private final List<String> created = new ArrayList<>();
    private int tried;

    /// Creates the workload. The run id `run` makes its topic and group names unique.
    TopicWorkload(ClusterPlan plan, String run) {
        this.plan = plan;
        this.run = run;
    }

    /// Creates a topic and a consumer group with the same name, and returns the outcome as a log message.
    String create() {
        var name = "chaos-new-" + run + "-" + ++tried;
        try {
            var admin = Connections.admin(plan.namesrvAddresses());
            admin.createTopic(name, QUEUES, Permission.READ_WRITE);
            admin.createGroup(GroupConfig.named(name));
            created.add(name);
            return "founded: topic and group " + name;
        } catch (Failure e) {
            return "not created: " + e.getMessage();
        }
    }

    /// Returns whether topics were to be created but every attempt failed, which makes the test inconclusive.
    public boolean isVoid() {
        return tried > 0 && created.isEmpty();
    }

    /// Returns the topics and consumer groups that were created successfully but are now missing. Topics are looked
    /// up on every node's name server, and must have all their queues.
    public List<String> gone() throws Failure {
        var gone = new ArrayList<String>();
        for (var node : plan.nodes()) {
            var admin = Connections.admin(node.namesrvAddress());
            for (var name : created) if (!isRouted(admin, name)) gone.add("topic " + name + " on " + node.name());
        }
        var groups = Connections.admin(plan.namesrvAddresses()).groups().stream()
                .map(GroupConfig::name)
                .toList();
        for (var name : created) if (!groups.contains(name)) gone.add("group " + name);
        return gone;
    }

    private static boolean isRouted(ClusterAdmin admin, String topic) throws Failure {
        try {
            return admin.route(topic).queues().stream().allMatch(queues -> queues.writeQueues() == QUEUES);
        } catch (Failure e) {
            if (e.code() == ExitCode.NO) return false;
            throw e;
        }
    }
}
