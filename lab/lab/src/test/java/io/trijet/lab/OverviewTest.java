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
    void of_several_shards_each_node_reports_what_it_leads() {
        var leaders = Map.of("broker-a", "n0", "broker-b", "n1", "broker-c", "n1");
        assertThat(OPEN.cluster(plan(ClusterMode.RAFT), Optional.empty(), leaders, 1.5))
                .contains("up after 1.5 s")
                .containsPattern("n0 +leads broker-a +127")
                .containsPattern("n1 +leads broker-b, broker-c +127")
                .containsPattern("n2 +follower +127");
    }

    @Test
    void nobody_is_called_a_follower_while_a_shard_has_no_leader_yet() {
        assertThat(OPEN.cluster(plan(ClusterMode.RAFT), Optional.empty(), Map.of("broker-a", "n0"), 1))
                .containsPattern("n0 +leads broker-a +127")
                .containsPattern("n1 +\\? +127");
    }

    @Test
    void of_one_shard_there_is_a_leader_and_followers() {
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of("broker-a", "n0"), 1))
                .containsPattern("n0 +leader +127")
                .containsPattern("n1 +follower +127");
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .containsPattern("n0 +\\? +127");
    }

    @Test
    void the_first_commands_name_the_cluster_only_if_it_has_other_ports() {
        var moved = ClusterPlan.of(plan(ClusterMode.SINGLE).shape(), Path.of("data"), PortPlan.startingAt(20_000));
        assertThat(OPEN.cluster(moved, Optional.empty(), Map.of(), 1))
                .contains("--body hello --namesrv '127.0.0.1:20010'\n");
        assertThat(OPEN.cluster(plan(ClusterMode.SINGLE), Optional.empty(), Map.of(), 1))
                .contains("--body hello\n");
    }

    @Test
    void with_users_it_explains_how_to_be_one() {
        var user = Optional.of(Path.of("/d/security/admin.yml"));
        var security = new ClusterSecurity(Path.of("/d/security"), user, Optional.empty());
        var secured = new Overview("http://localhost:8070", Optional.empty(), security);
        assertThat(secured.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .contains("export TRIJET_CREDENTIALS='/d/security/admin.yml'\n");
        assertThat(OPEN.cluster(plan(ClusterMode.SYNC), Optional.empty(), Map.of(), 1))
                .doesNotContain("export");
    }

    @Test
    void what_is_to_be_typed_gives_the_token_where_the_lab_wants_one() {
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
