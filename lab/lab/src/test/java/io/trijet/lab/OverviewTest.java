// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.balancer.OneAddress;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.PortPlan;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class OverviewTest {
    private static final Overview OPEN = new Overview("http://localhost:8070", Optional.empty(), ClusterSecurity.NONE);

    private static ClusterPlan plan(ClusterMode mode) {
        return ClusterPlan.of(ClusterShape.of(mode, ClusterPlan.Flush.SYNC), Path.of("data"), PortPlan.standard());
    }

    @Test
    void with_several_shards_the_overview_lists_the_shards_that_each_node_leads() {
        var leaders = Map.of("broker-a", "n0", "broker-b", "n1", "broker-c", "n1");
        assertThat(OPEN.cluster(plan(ClusterMode.RAFT), Optional.empty(), leaders, 1.5))
                .contains("up after 1.5 s")
                .containsPattern("n0 +leads broker-a +127")
                .containsPattern("n1 +leads broker-b, broker-c +127")
                .containsPattern("n2 +follower +127");
    }

    @Test
    void no_node_is_shown_as_a_follower_while_a_shard_has_no_leader() {
        assertThat(OPEN.cluster(plan(ClusterMode.RAFT), Optional.empty(), Map.of("broker-a", "n0"), 1))
                .containsPattern("n0 +leads broker-a +127")
                .containsPattern("n1 +\\? +127");
    }

    @Test
    void with_one_shard_the_overview_shows_a_leader_and_followers() {
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of("broker-a", "n0"), 1))
                .containsPattern("n0 +leader +127")
                .containsPattern("n1 +follower +127");
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .containsPattern("n0 +\\? +127");
    }

    @Test
    void the_example_commands_name_the_cluster_only_if_it_has_non_default_ports() {
        var moved = ClusterPlan.of(plan(ClusterMode.SINGLE).shape(), Path.of("data"), PortPlan.startingAt(20_000));
        assertThat(OPEN.cluster(moved, Optional.empty(), Map.of(), 1))
                .contains("--body hello --namesrv '127.0.0.1:20010'\n");
        assertThat(OPEN.cluster(plan(ClusterMode.SINGLE), Optional.empty(), Map.of(), 1))
                .contains("--body hello\n");
    }

    @Test
    void with_users_the_overview_shows_how_to_set_the_credentials() {
        var user = Optional.of(Path.of("/d/security/admin.yml"));
        var security = new ClusterSecurity(Path.of("/d/security"), user, Optional.empty());
        var secured = new Overview("http://localhost:8070", Optional.empty(), security);
        assertThat(secured.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .contains("export TRIJET_CREDENTIALS='/d/security/admin.yml'\n");
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .doesNotContain("export");
    }

    @Test
    void the_example_commands_pass_the_token_if_the_lab_requires_one() {
        var closed = new Overview("http://localhost:8070", Optional.of(Path.of("my token")), ClusterSecurity.NONE);
        var command = "curl -u \":$(cat 'my token')\" \"http://localhost:8070/challenge/level14/";
        assertThat(closed.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .contains(command + "verifyData\"");
        assertThat(closed.empty()).contains(command + "startMaster\"");
        assertThat(OPEN.empty()).contains("curl \"http://localhost:8070/challenge/level14/startMaster\"");
    }

    @Test
    void clients_are_given_the_load_balancers_address() {
        assertThat(OPEN.cluster(plan(ClusterMode.RAFT), Optional.of(OneAddress.standard()), Map.of(), 1))
                .contains("endpoints   = 127.0.0.1:8090\n", "namesrvAddr = 127.0.0.1:9875\n");
    }
}
