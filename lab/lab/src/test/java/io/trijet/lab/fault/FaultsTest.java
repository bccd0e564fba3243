// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.relay.Flow;
import io.trijet.harness.relay.Relays;
import io.trijet.harness.relay.Relays.Direction;
import io.trijet.lab.fault.ActiveFaults.Effect;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.watch.EventLog;
import io.trijet.lab.watch.Failovers;
import io.trijet.lab.watch.LabHistory;
import io.trijet.lab.watch.State.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaultsTest {
    private static final Direction N0_TO_N1 = new Direction("n0", "n1");

    private final TreeSet<String> running = new TreeSet<>(List.of("n0", "n1", "n2"));
    private final TreeSet<String> slow = new TreeSet<>();
    private final TreeSet<String> full = new TreeSet<>();
    private Optional<String> whyNotSlow = Optional.empty();
    private final List<String> reported = new ArrayList<>();
    private final ActiveFaults faults = faults(Optional.of(new Relays()));

    private ActiveFaults faults(Optional<Relays> relays) {
        var eventLog = new EventLog(1, event -> reported.add(event.text()));
        return new ActiveFaults(relays, new Nodes(), new LabHistory(new Failovers(), eventLog));
    }

    /// Nodes that run, and disks that are slow and full, in name only.
    private final class Nodes implements ActiveFaults.Nodes {
        @Override
        public void requireNode(String node) {
            if (!node.matches("n[0-2]")) throw new LabProblem(404, "node '" + node + "' does not exist", "n0, n1, n2");
        }

        @Override
        public Optional<String> whyNot(LabFaultKind kind) {
            return kind == LabFaultKind.SLOW_DISK ? whyNotSlow : Optional.empty();
        }

        @Override
        public Effect inject(FaultRequest request) {
            var node = request.node();
            return switch (request.kind()) {
                case PAUSE, KILL -> {
                    running.remove(node);
                    yield new Effect(() -> !running.contains(node), () -> running.add(node));
                }
                case SLOW_DISK -> {
                    slow.add(node);
                    yield new Effect(() -> slow.contains(node), () -> slow.remove(node));
                }
                case FULL_DISK -> {
                    full.add(node);
                    yield new Effect(() -> true, () -> empty(node));
                }
                default -> {
                    reported.add("done: " + request.kind());
                    yield new Effect(() -> false, () -> {});
                }
            };
        }

        private void empty(String node) throws ClusterException {
            if (!running.contains(node)) throw new ClusterException(node + " does not run", "start it");
            full.remove(node);
        }
    }

    private static FaultRequest request(String kind, String node, String peer) {
        return new FaultRequest(
                LabFaultKind.parse(kind), node, peer.isEmpty() ? Optional.empty() : Optional.of(peer), 50, 5);
    }

    @ParameterizedTest
    @CsvSource({
        "cut, n0, n1, true, 0, 0",
        "cut, n1, n0, false, 0, 0",
        "cut, n0, n2, false, 0, 0",
        "cut-link, n0, n1, true, 0, 0",
        "cut-link, n1, n0, true, 0, 0",
        "cut-link, n0, n2, false, 0, 0",
        "cut-link, n1, n2, false, 0, 0",
        "isolate, n0, '', true, 0, 0",
        "isolate, n1, '', true, 0, 0",
        "isolate, n2, '', false, 0, 0",
        "delay, n0, n1, false, 50, 0",
        "delay, n0, '', false, 50, 0",
        "delay, n1, '', false, 0, 0",
        "loss, n0, n1, false, 0, 5",
        "pause, n0, '', false, 0, 0",
    })
    void a_fault_concerns_the_directions_that_it_names(
            String kind, String node, String peer, boolean isCut, int delay, int loss) {
        assertThat(request(kind, node, peer).on(N0_TO_N1)).isEqualTo(new Flow.Setting(isCut, delay, loss));
    }

    @Test
    void healing_one_of_two_overlapping_faults_leaves_the_other_in_effect() throws Exception {
        var first = faults.inject(request("cut", "n0", "n1"));
        faults.inject(request("isolate", "n1", ""));
        assertThat(faults.heal(first.id())).isEqualTo(1);
        assertThat(faults.links().of(N0_TO_N1).isCut()).isTrue();
        assertThat(faults.healAll()).isEqualTo(1);
        assertThat(faults.links().of(N0_TO_N1)).isEqualTo(Flow.Setting.UNTOUCHED);
        assertThat(reported)
                .containsExactly(
                        "Fault: n0 cannot send to n1.",
                        "Fault: n1 is isolated from the other members.",
                        "Healed: n0 cannot send to n1.",
                        "Healed: n1 is isolated from the other members.");
    }

    @Test
    void healing_resumes_a_paused_node_and_a_fault_ends_if_its_node_runs_again() throws Exception {
        faults.inject(request("pause", "n0", ""));
        faults.inject(request("kill", "n1", ""));
        assertThat(running).containsExactly("n2");
        running.add("n1");
        assertThat(faults.active()).extracting(Fault::kind).containsExactly("pause");
        running.remove("n1");
        assertThat(faults.active()).extracting(Fault::kind).containsExactly("pause");
        running.add("n1");
        faults.healAll();
        assertThat(running).containsExactly("n0", "n1", "n2");
    }

    @Test
    void a_wipe_is_not_listed_as_an_active_fault() throws Exception {
        faults.inject(request("wipe", "n2", ""));
        assertThat(faults.active()).isEmpty();
        assertThat(reported).containsExactly("done: wipe", "Fault: n2 has lost its disk.");
    }

    @ParameterizedTest
    @CsvSource({"cut, n0, ''", "cut, n0, n0", "cut, n0, n7", "cut, n7, n0", "cut-link, n0, ''", "melt, n0, ''"})
    void an_invalid_or_impossible_fault_is_rejected(String kind, String node, String peer) {
        assertThatThrownBy(() -> faults.inject(request(kind, node, peer))).isInstanceOf(LabProblem.class);
        assertThat(faults.active()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "delay, 0, 1, false",
        "delay, 5000, 1, true",
        "delay, 5001, 1, false",
        "slow-disk, 0, 1, false",
        "slow-disk, 5000, 1, true",
        "slow-disk, 5001, 1, false",
        "loss, 1, 0, false",
        "loss, 1, 100, true",
        "loss, 1, 101, false"
    })
    void numbers_have_limits(String kind, int millis, int percent, boolean isTaken) throws Exception {
        var request = new FaultRequest(LabFaultKind.parse(kind), "n0", Optional.empty(), millis, percent);
        if (isTaken) assertThat(faults.inject(request).kind()).isEqualTo(kind);
        else assertThatThrownBy(() -> faults.inject(request)).isInstanceOf(LabProblem.class);
    }

    @Test
    void a_fault_above_the_limit_of_active_faults_is_rejected() throws Exception {
        for (int i = 0; i < ActiveFaults.MAXIMUM_ACTIVE; i++) faults.inject(request("cut", "n0", "n1"));
        assertThatThrownBy(() -> faults.inject(request("cut", "n0", "n1")))
                .isInstanceOf(LabProblem.class)
                .hasMessageContaining("32 faults");
    }

    @Test
    void without_relays_link_faults_are_unavailable_and_the_reason_is_given() {
        var direct = faults(Optional.empty());
        assertThat(direct.choices())
                .filteredOn(ActiveFaults.Choice::available)
                .extracting(ActiveFaults.Choice::kind)
                .containsExactly("pause", "kill", "wipe", "slow-disk", "full-disk");
        assertThatThrownBy(() -> direct.inject(request("cut", "n0", "n1"))).hasMessageContaining("--no-faults");
    }

    @Test
    void a_fault_whose_tool_is_missing_is_unavailable_and_the_reason_is_given() {
        assertThat(faults.choices()).allMatch(ActiveFaults.Choice::available);
        whyNotSlow = Optional.of("needs strace");
        assertThat(faults.choices())
                .filteredOn(choice -> !choice.available())
                .extracting(ActiveFaults.Choice::kind, ActiveFaults.Choice::why)
                .containsExactly(tuple("slow-disk", "needs strace"));
        assertThatThrownBy(() -> faults.inject(request("slow-disk", "n0", ""))).hasMessageContaining("needs strace");
        assertThat(slow).isEmpty();
    }

    @Test
    void a_disk_is_slow_until_it_is_healed_or_its_node_ends() throws Exception {
        var first = faults.inject(request("slow-disk", "n0", ""));
        assertThat(first.text()).isEqualTo("n0 has a slow disk: each fsync takes 50 ms longer");
        faults.inject(request("slow-disk", "n1", ""));
        assertThatThrownBy(() -> faults.inject(request("slow-disk", "n0", "")))
                .hasMessageContaining("n0 has a slow disk");
        slow.remove("n1");
        assertThat(faults.active()).containsExactly(first);
        assertThat(reported)
                .as("one that is over by itself is told too, once")
                .containsOnlyOnce("Healed: n1 has a slow disk: each fsync takes 50 ms longer.");
        faults.active();
        faults.heal(first.id());
        assertThat(slow).isEmpty();
        assertThat(faults.active()).isEmpty();
        assertThat(reported).hasSize(4).endsWith("Healed: n0 has a slow disk: each fsync takes 50 ms longer.");
    }

    @Test
    void a_node_with_a_full_disk_rejects_another_fill_and_a_wipe() throws Exception {
        faults.inject(request("full-disk", "n0", ""));
        for (var kind : List.of("full-disk", "wipe"))
            assertThatThrownBy(() -> faults.inject(request(kind, "n0", ""))).hasMessageContaining("n0 has a full disk");
        faults.inject(request("wipe", "n1", ""));
        assertThat(reported)
                .containsExactly("Fault: n0 has a full disk.", "done: wipe", "Fault: n1 has lost its disk.");
    }

    @Test
    void healing_all_faults_starts_killed_nodes_before_it_heals_disks() throws Exception {
        faults.inject(request("full-disk", "n0", ""));
        faults.inject(request("kill", "n0", ""));
        assertThat(faults.healAll()).isEqualTo(2);
        assertThat(reported)
                .containsExactly(
                        "Fault: n0 has a full disk.",
                        "Fault: n0 is killed.",
                        "Healed: n0 is killed.",
                        "Healed: n0 has a full disk.");
    }

    @Test
    void a_fault_stays_active_if_healing_it_fails() throws Exception {
        var fault = faults.inject(request("full-disk", "n0", ""));
        running.remove("n0");
        assertThatThrownBy(() -> faults.heal(fault.id())).hasMessageContaining("n0 does not run");
        assertThat(faults.active()).containsExactly(fault);
        running.add("n0");
        assertThat(faults.heal(fault.id())).isEqualTo(1);
        assertThat(reported).containsExactly("Fault: n0 has a full disk.", "Healed: n0 has a full disk.");
    }
}
