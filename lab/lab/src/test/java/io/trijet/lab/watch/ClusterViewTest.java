// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.lab.watch.ClusterView.NodeView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// Detection of a cluster that is starting, so that it is worth waiting before messages are sent.
final class ClusterViewTest {
    private static final String STOPPED = "stopped";
    private static final String SILENT = "silent";
    private static final String FOLLOWS = "follower elected";
    private static final String BEGINS = "leader elected";
    private static final String LEADS = "leader safe";

    /// One word for each node: stopped, silent, or the role and the last change that it tells.
    private static ClusterView view(ClusterMode mode, String... nodes) {
        var shape = new ClusterShape(mode, nodes.length, 1, ClusterPlan.Flush.SYNC);
        var plan = ClusterPlan.of(shape, Path.of("data"), PortPlan.standard());
        var views = new ArrayList<NodeView>();
        for (int i = 0; i < nodes.length; i++) {
            boolean runs = !nodes[i].equals(STOPPED);
            boolean answers = runs && !nodes[i].equals(SILENT);
            views.add(new NodeView(
                    plan.nodes().get(i),
                    runs ? "running" : "stopped",
                    runs ? Optional.of(7L) : Optional.empty(),
                    answers ? Optional.of(account(plan.firstBrokerName(), nodes[i].split(" ", 2))) : Optional.empty()));
        }
        return new ClusterView(1, plan, views);
    }

    private static ReplicationReport account(String brokerName, String[] words) {
        return ReplicationReport.of(JsonMapper.shared()
                .readTree("{\"groups\":[{\"group\":\"" + brokerName + "\",\"role\":\"" + words[0]
                        + "\",\"term\":1,\"changes\":[{\"change\":\"" + words[1] + "\"}]}]}"));
    }

    private static boolean isStarting(ClusterMode mode, String... nodes) {
        return view(mode, nodes).isStarting(Optional.empty());
    }

    @Test
    void a_raft_cluster_is_starting_until_a_leader_has_opened_its_term() {
        assertThat(isStarting(ClusterMode.RAFT, SILENT, SILENT, SILENT)).isTrue();
        assertThat(isStarting(ClusterMode.RAFT, FOLLOWS, FOLLOWS, SILENT)).isTrue();
        assertThat(isStarting(ClusterMode.RAFT, FOLLOWS, BEGINS, FOLLOWS)).isTrue();
        assertThat(isStarting(ClusterMode.RAFT, FOLLOWS, LEADS, SILENT)).isFalse();
        assertThat(isStarting(ClusterMode.RAFT, FOLLOWS, STOPPED, STOPPED))
                .as("nobody can be elected")
                .isFalse();
    }

    @Test
    void a_cluster_without_elections_is_starting_only_while_its_master_is_running_but_silent() {
        assertThat(isStarting(ClusterMode.ASYNC, SILENT, FOLLOWS, FOLLOWS)).isTrue();
        assertThat(isStarting(ClusterMode.ASYNC, LEADS, FOLLOWS, SILENT)).isFalse();
        assertThat(isStarting(ClusterMode.ASYNC, STOPPED, FOLLOWS, FOLLOWS)).isFalse();
        assertThat(view(ClusterMode.ASYNC, FOLLOWS, SILENT, FOLLOWS).isStarting(Optional.of("n1")))
                .isTrue();
    }
}
