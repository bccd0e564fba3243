// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class SettledRuleTest {
    private static ReplicationReport account(String role, String leader, boolean inSync) {
        return account("open", role, leader, inSync);
    }

    private static ReplicationReport account(String doors, String role, String leader, boolean inSync) {
        return ReplicationReport.of(JsonMapper.shared().readTree("""
                {"doors":"%s","groups":[{"group":"broker-a","role":"%s","leader":"%s","replicas":[
                 {"node":"n0","inSync":true},{"node":"n1","inSync":%s}]}]}""".formatted(doors, role, leader, inSync)));
    }

    @Test
    void a_cluster_is_settled_when_all_nodes_follow_one_leader_in_sync() {
        var leader = account("leader", "n0", true);
        assertThat(SettledRule.isSettled(List.of(leader, account("follower", "n0", false))))
                .isTrue();
        assertThat(SettledRule.isSettled(List.of())).isFalse();
        assertThat(SettledRule.isSettled(List.of(leader, account("follower", "n1", true))))
                .isFalse();
        assertThat(SettledRule.isSettled(List.of(leader, leader))).isFalse();
        assertThat(SettledRule.isSettled(List.of(account("follower", "n0", true))))
                .isFalse();
        assertThat(SettledRule.isSettled(List.of(account("leader", "n0", false), account("follower", "n0", true))))
                .isFalse();
    }

    @Test
    void a_node_that_is_in_sync_but_not_ready_is_waited_for() {
        var preparing = ReplicationReport.of(JsonMapper.shared().readTree("""
                {"doors":"open","unready":["wait"],"groups":[{"group":"broker-a","role":"follower","leader":"n0"}]}"""));
        assertThat(SettledRule.isSettled(List.of(account("leader", "n0", true), preparing)))
                .isFalse();
    }

    @Test
    void a_cluster_is_not_settled_while_a_node_rejects_clients() {
        var leader = account("leader", "n0", true);
        assertThat(SettledRule.isSettled(List.of(leader, account("shut", "follower", "n0", true))))
                .isFalse();
    }
}
