// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.detector.DetectorConfig;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.world.LinkQuality;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RelayingNetworkTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String CHANNEL = "broker-a";

    private final World world = new World(1);
    private final SimulatedNetwork network = new SimulatedNetwork(world);
    private final List<SimulatedNode> machines = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    /// One process, with what the receiver of its channel has seen.
    private final class Node implements Network.Receiver {
        final List<String> seen = new ArrayList<>();
        final RelayingNetwork relaying;
        final FailureDetector detector;

        Node(SimulatedNode machine, int level) throws IOException {
            var environment = machine.start();
            relaying = new RelayingNetwork(machine.id(), DetectorConfig.defaults(), environment);
            var members = machines.stream().map(SimulatedNode::id).toList();
            var membership = Membership.of("cluster", machine.id(), "directory", members, new TreeMap<>());
            detector = new FailureDetector(membership, DetectorConfig.defaults(), environment.withNetwork(relaying));
            FeatureLevel.begin(environment.disk(), level);
            relaying.start(detector, FeatureLevel.open(environment.disk()));
            relaying.onReceive(CHANNEL, machine.lane(CHANNEL), this);
            detector.start();
        }

        @Override
        public void received(NodeId from, MemorySegment message) {
            seen.add(from + ": " + new String(message.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8));
        }

        @Override
        public void connected(NodeId member) {
            seen.add("connected " + member);
        }

        @Override
        public void lost(NodeId member) {
            seen.add("lost " + member);
        }
    }

    private static NodeId id(int number) {
        return new NodeId("n" + number);
    }

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    private void start(int count, int level) throws IOException {
        for (int i = 0; i < count; i++) machines.add(new SimulatedNode(world, network, id(i)));
        for (var machine : machines) nodes.add(new Node(machine, level));
        settle();
    }

    private void startWithBrokenLink(int count) throws IOException {
        start(count, FeatureLevel.RELAYS);
        network.cut(id(0), id(2));
        settle();
    }

    private void settle() {
        world.runFor(5 * SECOND);
        for (var node : nodes) node.seen.clear();
    }

    private void restart(int number, int level) throws IOException {
        machines.get(number).kill();
        nodes.set(number, new Node(machines.get(number), level));
    }

    private void greet(int from, int to) {
        nodes.get(from).relaying.send(id(to), CHANNEL, bytes("hel"), bytes("lo"));
        world.runFor(SECOND / 100);
    }

    private NodeLinks links(int number) {
        return nodes.get(number).relaying.links();
    }

    private MemberHealth.State state(int observer, int member) {
        return nodes.get(observer).detector.health(id(member)).state();
    }

    @Test
    void a_link_that_is_cut_in_one_direction_is_relayed_after_one_reconnect() throws IOException {
        start(3, FeatureLevel.RELAYS);
        network.cutOneWay(id(0), id(2));
        world.runFor(3 * SECOND / 2);
        greet(0, 2);
        network.breakConnection(id(0), id(2));
        world.runFor(60 * SECOND);
        greet(2, 0);

        assertThat(nodes.get(2).seen).containsExactly("lost n0", "connected n0", "n0: hello");
        assertThat(nodes.get(0).seen).containsExactly("lost n2", "connected n2", "n2: hello");
        assertThat(links(0).broken()).containsExactly(new BrokenLink(id(2), List.of(id(1))));
        assertThat(links(1).broken()).isEmpty();
        assertThat(machines.get(0).meter().gauge(ReplicationMetric.BROKEN_LINKS))
                .isOne();
        assertThat(List.of(state(0, 2), state(2, 0))).containsOnly(MemberHealth.State.ALIVE);
    }

    @Test
    void the_ends_of_a_chain_of_seven_reach_each_other() throws IOException {
        start(7, FeatureLevel.RELAYS);
        for (int i = 0; i < 7; i++) for (int j = i + 2; j < 7; j++) network.cut(id(i), id(j));
        settle();
        greet(0, 6);

        assertThat(nodes.get(6).seen).containsExactly("n0: hello");
    }

    @Test
    void another_relay_replaces_one_that_hangs() throws IOException {
        startWithBrokenLink(4);
        var first = links(0).broken().getFirst().via();
        machines.get(first.contains(id(1)) ? 1 : 3).pause();
        world.runFor(2 * SECOND);
        greet(0, 2);

        assertThat(links(0).broken().getFirst().via()).doesNotContainAnyElementsOf(first);
        assertThat(nodes.get(2).seen).endsWith("connected n0", "n0: hello");
    }

    @Test
    void a_relays_crash_is_reported_at_once_as_the_loss_of_the_member_behind_it() throws IOException {
        startWithBrokenLink(3);
        network.breakConnection(id(0), id(2));
        machines.get(1).kill();
        world.runFor(SECOND / 100);

        assertThat(nodes.get(0).seen).containsExactly("lost n1", "lost n2");
    }

    @Test
    void the_crash_of_a_member_behind_a_relay_is_reported_at_once() throws IOException {
        startWithBrokenLink(3);
        network.breakConnection(id(0), id(2));
        machines.get(2).kill();
        world.runFor(SECOND / 100);

        assertThat(nodes.get(0).seen).containsExactly("lost n2");
    }

    @Test
    void a_slow_link_whose_reports_wait_behind_bulk_data_is_not_broken() throws IOException {
        start(3, FeatureLevel.RELAYS);
        network.quality(id(0), id(2), new LinkQuality(50_000, 0, 0, 0, 0, 0, 0, 200_000));
        for (int i = 0; i < 10; i++) nodes.get(0).relaying.send(id(2), CHANNEL, bytes(""), bytes("x".repeat(100_000)));
        world.runFor(4 * SECOND);

        assertThat(links(0).relayed()).isEmpty();
        assertThat(nodes.get(0).seen).isEmpty();
        assertThat(state(0, 2)).isEqualTo(MemberHealth.State.ALIVE);
    }

    @Test
    void relayed_bulk_data_does_not_break_the_link_to_the_relay() throws IOException {
        startWithBrokenLink(3);
        network.quality(id(0), id(1), new LinkQuality(50_000, 0, 0, 0, 0, 0, 0, 200_000));
        for (int i = 0; i < 10; i++) nodes.get(0).relaying.send(id(2), CHANNEL, bytes(""), bytes("x".repeat(100_000)));
        world.runFor(4 * SECOND);

        assertThat(state(0, 1)).isEqualTo(MemberHealth.State.ALIVE);
    }

    @Test
    void a_congested_relay_passes_only_small_messages() throws IOException {
        startWithBrokenLink(3);
        machines.get(2).pause();
        var large = MemorySegment.ofArray(new byte[(int) RelayHops.MAX_QUEUED_BYTES / 2]);
        for (int i = 0; i < 3; i++) {
            nodes.get(0).relaying.send(id(2), "unheard", bytes(""), large);
            greet(0, 2);
        }
        machines.get(2).resume();
        world.runFor(SECOND);

        assertThat(machines.get(1).meter().count(ReplicationMetric.RELAYS_DROPPED))
                .isOne();
        assertThat(nodes.get(2).seen).containsExactly("n0: hello", "n0: hello", "n0: hello");
    }

    @Test
    void a_repaired_link_is_used_at_once_but_stays_weak_for_half_a_minute() throws IOException {
        startWithBrokenLink(3);
        network.healAll();
        world.runFor(SECOND);
        long relayed = machines.get(1).meter().count(ReplicationMetric.RELAYED_MESSAGES);
        assertThat(links(0).broken()).isEmpty();
        world.runFor(28 * SECOND);
        assertThat(links(1).weakLinksOf(id(0))).isOne();
        world.runFor(3 * SECOND);

        assertThat(links(1).weakLinksOf(id(0))).isZero();
        assertThat(machines.get(1).meter().count(ReplicationMetric.RELAYED_MESSAGES))
                .isPositive()
                .isEqualTo(relayed);
    }

    @Test
    void a_pause_or_a_slow_reconnect_after_a_restart_breaks_no_link() throws IOException {
        start(3, FeatureLevel.RELAYS);
        for (long nanos = SECOND; nanos < 6 * SECOND; nanos += SECOND / 7) {
            machines.get(2).pause();
            world.runFor(nanos);
            machines.get(2).resume();
            world.runFor(5 * SECOND);
        }
        assertThat(nodes).allMatch(node -> node.seen.isEmpty());

        restart(2, FeatureLevel.RELAYS);
        network.cut(id(0), id(2));
        world.runFor(2 * SECOND);
        network.healAll();
        world.runFor(10 * SECOND);

        assertThat(nodes.get(0).seen).containsExactly("lost n2", "connected n2");
    }

    @Test
    void a_node_that_restarts_on_an_empty_disk_is_relayed_as_a_new_connection() throws IOException {
        startWithBrokenLink(3);
        restart(2, FeatureLevel.FIRST);
        world.runFor(SECOND);
        assertThat(links(1).weakLinksOf(id(2))).isOne();
        world.runFor(4 * SECOND);
        greet(2, 0);

        assertThat(nodes.get(0).seen).containsExactly("lost n2", "connected n2", "n2: hello");
    }

    @Test
    void a_message_that_a_hung_relay_held_for_long_is_dropped() throws IOException {
        startWithBrokenLink(3);
        machines.get(1).pause();
        greet(0, 2);
        world.runFor(6 * SECOND);
        machines.get(1).resume();
        world.runFor(5 * SECOND);

        assertThat(nodes.get(2).seen).containsExactly("lost n0", "connected n0");
    }

    @Test
    void a_message_from_or_for_another_process_is_dropped() throws IOException {
        startWithBrokenLink(3);
        var hops = new RelayHops(
                links(0),
                machines.get(0).environment().network(),
                machines.get(0).meter());
        var path = new RelayPath(List.of(id(0), id(1), id(2)));
        long origin = links(0).boot();
        long target = links(2).boot();
        long round = links(2).round();
        hops.send(new RelayedMessage(origin + 1, target, round, path, CHANNEL, bytes("from")), MemorySegment.NULL);
        hops.send(new RelayedMessage(origin, target + 1, round, path, CHANNEL, bytes("for")), MemorySegment.NULL);
        hops.send(new RelayedMessage(origin, target, round, path, CHANNEL, bytes("current")), MemorySegment.NULL);
        world.runFor(SECOND);

        assertThat(nodes.get(2).seen).containsExactly("n0: current");
    }

    @Test
    void a_node_that_can_receive_but_not_send_considers_its_peers_down_until_it_can() throws IOException {
        start(3, FeatureLevel.RELAYS);
        network.brokenByCut(0);
        network.cutOneWay(id(0), id(1));
        network.cutOneWay(id(0), id(2));
        world.runFor(3 * SECOND);
        assertThat(List.of(state(0, 1), state(0, 2))).containsOnly(MemberHealth.State.DOWN);

        network.healAll();
        world.runFor(SECOND);
        assertThat(List.of(state(0, 1), state(0, 2))).containsOnly(MemberHealth.State.ALIVE);
    }

    @Test
    void a_restarted_node_considers_a_member_down_that_it_receives_from_but_cannot_reach() throws IOException {
        start(2, FeatureLevel.RELAYS);
        network.cutOneWay(id(0), id(1));
        restart(0, FeatureLevel.RELAYS);
        settle();

        assertThat(state(0, 1)).isEqualTo(MemberHealth.State.DOWN);
    }

    @Test
    void a_node_of_an_earlier_version_receives_no_report() throws IOException {
        start(3, FeatureLevel.RELAYS - 1);
        var earlier = machines.get(2);
        earlier.kill();
        var senders = new ArrayList<NodeId>();
        earlier.start().network().onReceive("link reports", earlier.lane(CHANNEL), (from, _) -> senders.add(from));
        settle();
        assertThat(senders).isEmpty();

        restart(0, FeatureLevel.RELAYS);
        settle();
        assertThat(senders).contains(id(0));
    }

    @Test
    void malformed_and_misrouted_messages_are_counted() throws IOException {
        start(3, FeatureLevel.RELAYS);
        var direct = machines.get(0).environment().network();
        var foreign = new RelayedMessage(0, 0, 0, new RelayPath(List.of(id(2), id(1), id(0))), CHANNEL, bytes(""));
        direct.send(id(1), "link reports", bytes("x"), MemorySegment.NULL);
        direct.send(id(1), "in transit", bytes("x"), MemorySegment.NULL);
        direct.send(id(1), "in transit", foreign.encode(), MemorySegment.NULL);
        world.runFor(SECOND);

        assertThat(machines.get(1).meter().count(ReplicationMetric.MALFORMED)).isEqualTo(3);
        assertThat(machines.get(1).meter().count(ReplicationMetric.RELAYED_MESSAGES))
                .isZero();
    }
}
