// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.SendOutcome;
import org.junit.jupiter.api.Test;

/// A node that lost its majority lets no client in.
final class AdmissionTest {
    @Test
    void a_leader_that_was_cut_off_rejects_its_clients_and_lets_them_in_again() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(3);
        var old = scene.leader();
        scene.isolate(old);
        assertThat(scene.sendTo(old)).isEqualTo(SendOutcome.UNKNOWN);
        scene.until("the doors are shut", () -> !old.acceptsClients());
        assertThat(old.machine().meter().count(BrokerMetric.DOORS_SHUT)).isEqualTo(1);
        // Refused is known: the send went nowhere.
        assertThat(scene.sendTo(old)).isEqualTo(SendOutcome.FAIL);
        scene.until("another leads", () -> scene.leader() != old);
        scene.sendAcknowledged(3);

        scene.cluster().network().healAll();
        scene.until("the doors are open", old::acceptsClients);
        scene.until("it hands over what it gets", () -> scene.sendTo(old) == SendOutcome.OK);
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }

    @Test
    void a_node_refuses_clients_while_it_has_no_majority() {
        var scene = Scene.of(ReplicationMode.RAFT, 3);
        scene.sendAcknowledged(1);
        scene.kill(scene.member(0));
        scene.until(
                "sends are acknowledged by two",
                () -> scene.cluster().leader().isPresent() && scene.send() == SendOutcome.OK);
        assertThat(scene.member(1).acceptsClients()).isTrue();
        scene.kill(scene.member(1));
        scene.until("the doors are shut", () -> !scene.member(2).acceptsClients());
        scene.start(scene.member(0));
        scene.until("the doors are open", scene.member(2)::acceptsClients);
        scene.sendThrough(1);
        scene.start(scene.member(1));
        scene.untilEqual();
        scene.judge(Guarantee.KEPT);
    }
}
