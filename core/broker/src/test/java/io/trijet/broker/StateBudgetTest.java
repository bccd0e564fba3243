// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.StateClient.busy;
import static io.trijet.broker.StateClient.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Admission of replicated state in a `raft` cluster with three broker names, whose node n2 has a small heap.
final class StateBudgetTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");
    private static final long SMALL_HEAP = 1 << 20;
    private static final long LIMIT = MemoryShare.STATE.reservedBytes(SMALL_HEAP);
    private static final Duration REPORTED = Duration.ofSeconds(3);

    /// More than n2 can hold unacknowledged.
    private static final int BACKLOG = 3000;

    private TestCluster cluster = cluster(3);

    private static TestCluster cluster(int nodes) {
        var cluster = new TestCluster(ReplicationMode.RAFT, nodes, NAMES, UnaryOperator.identity());
        cluster.opener = ReplicationFactory::open;
        return cluster;
    }

    private void start(long heapOfN2) {
        cluster.node(2).machine.heap(heapOfN2);
        cluster.start();
        cluster.pass(REPORTED);
        assertThat(cluster.node(2).leads(0)).isFalse();
    }

    private StateClient client(int shard) {
        return new StateClient(new TestClient(cluster, cluster.node(0), shard), NAMES.get(shard));
    }

    private StateClient withBacklog(int shard) {
        var client = client(shard);
        client.send(BACKLOG);
        return client;
    }

    private long used(int node) {
        cluster.pass(Duration.ofMillis(500));
        return cluster.node(node).broker().parts().environment().memory().usedBytes(MemoryShare.STATE);
    }

    private void restart(int node, long heapBytes) {
        cluster.node(node).kill();
        cluster.node(node).machine.heap(heapBytes);
        cluster.node(node).start();
        cluster.pass(Duration.ofSeconds(6));
    }

    @Test
    void a_failing_group_may_use_three_quarters_of_the_smallest_state_budget_and_others_continue() {
        start(SMALL_HEAP);
        var first = withBacklog(0);
        var second = withBacklog(1);

        first.fail(first.popUntilBusy("failing"), 60_000).forEach(StateClient::done);
        second.popUntilBusy("failing");

        assertThat(busy(first.pop("failing"))).contains("group failing", "memory budget for state", "node n2");
        assertThat(used(2)).isBetween(LIMIT * 3 / 4, LIMIT * 4 / 5).isEqualTo(used(0));
        assertThat(first.popUntilBusy("healthy")).hasSizeGreaterThan(150);
    }

    @Test
    @Tag("long")
    void failing_groups_on_all_broker_names_leave_room_for_a_healthy_one_and_the_operator() {
        start(SMALL_HEAP);
        var clients = List.of(withBacklog(0), withBacklog(1), withBacklog(2));

        // On so small a heap, the first pop of each further group takes a fifth of the reserve.
        for (int group = 0; group < 5; group++) clients.get(group % 3).popUntilBusy("failing-" + group);

        assertThat(used(2)).isBetween(LIMIT * 4 / 5, LIMIT);
        var client = clients.getFirst();
        done(client.putGroup("healthy", 16));
        for (int round = 0; round < 3; round++)
            for (var message : StateClient.held("healthy", client.pop("healthy"))) done(client.acknowledge(message));
    }

    @Test
    void at_the_budget_new_state_is_rejected_as_busy_but_updates_and_deletions_succeed() {
        start(SMALL_HEAP);
        var client = withBacklog(0);
        done(client.putGroup("g", 1));
        done(client.putGroup("pulling", 1));
        done(client.commit("pulling", 0));
        done(client.lock("pulling", 0));
        var halves = List.of(done(client.sendHalf()), done(client.sendHalf()), done(client.sendHalf()));
        var held = client.popUntilBusy("g");
        int keys = 0;
        for (int length : new int[] {4000, 1})
            while (client.putValue("k" + keys, length).code() == 0) keys++;

        assertThat(used(2)).isBetween(LIMIT - 200, LIMIT);
        var added = List.of(
                client.putValue("new", 1),
                client.putGroup("new", 1),
                client.client().sendMessage("new".repeat(20), "m"),
                client.commit("pulling", 1),
                client.lock("pulling", 1),
                client.pop("g"),
                client.pop("new"),
                client.sendHalf());
        for (var response : added) assertThat(busy(response)).contains("memory budget for state");

        done(client.putGroup("pulling", 2));
        done(client.commit("pulling", 0));
        done(client.lock("pulling", 0));
        done(client.client().sendMessage("T", "m"));
        failUntilDeadLettered(client, held.getFirst());
        done(client.acknowledge(held.getLast()));
        done(client.commitHalf(halves.getFirst()));
        done(client.reset("g"));

        assertThat(used(2)).isLessThan(LIMIT * 2 / 3);
        done(client.commit("pulling", 1));
        done(client.sendHalf());
    }

    @ParameterizedTest
    @ValueSource(strings = {"NORMAL", "PRIORITY"})
    void queues_added_at_the_budget_do_not_block_pops_of_the_others(String type) {
        start(SMALL_HEAP);
        var client = client(1);
        setQueues(client, type, 4);
        client.send(100);
        done(popAnyQueue(client));
        var operator = client(0);
        int keys = 0;
        for (int length : new int[] {4000, 1})
            while (operator.putValue("k" + keys, length).code() == 0) keys++;

        setQueues(client, type, 8);
        done(client.client().await(client.client().sendMessage("T", 7, "added", MessageProperties.NONE)));

        for (int left = 99; left > 0; left--)
            done(client.acknowledge(StateClient.held("g", popAnyQueue(client)).getFirst()));
        assertThat(busy(popAnyQueue(client))).contains("memory budget for state");
        restart(2, 2 * SMALL_HEAP);
        assertThat(ConsumerWorld.bodies(popAnyQueue(client(1)))).containsExactly("added");
    }

    private void setQueues(StateClient client, String type, int count) {
        var fields = Fields.builder()
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", count)
                .add("writeQueueNums", count)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", "+message.type=" + type);
        done(client.client().ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build()));
        cluster.pass(REPORTED);
    }

    private static Frame popAnyQueue(StateClient client) {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 600_000);
        return client.client().ask(RequestCode.POP_MESSAGE, fields.build());
    }

    @Test
    void a_request_mode_is_stored_only_for_a_valid_group_name() {
        start(SMALL_HEAP);
        var client = client(0);
        client.send(1);

        for (var group : List.of("g".repeat(121), "two words")) {
            assertThat(client.setMode(group, "POP").code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
            done(client.setMode(group, "PULL"));
        }
        done(client.setMode("g".repeat(120), "POP"));
    }

    /// Returns the small node, which has no replica of the second broker name. That one's state is a little beyond
    /// `LIMIT`.
    private TestCluster.Node startFourNodes() {
        cluster = cluster(4);
        var list = threeReplicas();
        var small = cluster.nodes.stream()
                .filter(node -> !list.hasReplica(1, node.config.self()))
                .findFirst()
                .orElseThrow();
        small.machine.heap(SMALL_HEAP);
        cluster.start();
        cluster.pass(REPORTED);
        assertThat(change(list)).isEmpty();
        cluster.pass(Duration.ofSeconds(15));
        var client = withBacklog(1);
        for (int popped = 0; popped < BACKLOG; popped += 32) done(client.pop("g"));
        cluster.pass(REPORTED);
        return small;
    }

    @Test
    @Tag("long")
    void a_repair_may_exceed_the_share_by_half() {
        var small = startFourNodes();
        var lost = cluster.node(3);
        var repaired = threeReplicas().with(lost.config.self(), NodeList.Role.AWAY);
        restart(cluster.nodes.indexOf(small), SMALL_HEAP * 2 / 3);
        assertThat(change(repaired).orElseThrow()).contains("TRIJET_NODE_HEAP=2m");
        restart(cluster.nodes.indexOf(small), SMALL_HEAP);
        lost.kill();
        cluster.pass(Duration.ofSeconds(6));

        assertThat(change(repaired)).isEmpty();

        cluster.pass(Duration.ofSeconds(15));
        assertThat(used(cluster.nodes.indexOf(small))).isGreaterThan(LIMIT);
        client(1).send(1);
    }

    @Test
    @Tag("long")
    void a_replica_moves_to_a_node_only_if_its_heap_can_hold_the_state() {
        var small = startFourNodes();
        var list = threeReplicas();
        var without = list.with(list.votersOf(1).stream().sorted().toList().getLast(), NodeList.Role.LEAVING);

        assertThat(change(without).orElseThrow())
                .startsWith(small.config.self().name())
                .contains("TRIJET_NODE_HEAP=2m");

        restart(cluster.nodes.indexOf(small), 2 * SMALL_HEAP);
        assertThat(change(without)).isEmpty();
    }

    private NodeList threeReplicas() {
        var addresses = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes)
            addresses.put(
                    node.config.self(), new Address(node.config.own().broker().host(), 10_912));
        return NodeList.formed(addresses)
                .after(addresses.keySet(), new TreeMap<>(), Set.of())
                .withReplicationFactor(3, 3);
    }

    private Optional<String> change(NodeList list) {
        var rejections = new ArrayList<Optional<String>>();
        cluster.node(0).broker().proposeNodes(list, outcome -> rejections.add(outcome.failureMessage()));
        cluster.until(() -> !rejections.isEmpty());
        return rejections.getFirst();
    }

    private void failUntilDeadLettered(StateClient client, StateClient.Held message) {
        done(client.fail(List.of(message), 1).getFirst());
        cluster.pass(Duration.ofMillis(100));
        assertThat(StateClient.held("g", client.pop("g", 1)))
                .extracting(StateClient.Held::offset)
                .containsExactly(message.offset());
        cluster.pass(Duration.ofMillis(100));
        busy(client.pop("g"));
        cluster.pass(Duration.ofMillis(500));
        assertThat(TestClient.field(
                        client.ask(RequestCode.GET_MAX_OFFSET, "topic", "%DLQ%g", "queueId", "0"), "offset"))
                .isEqualTo("1");
    }

    @Test
    @Tag("long")
    void a_small_replica_counts_while_it_is_down_and_until_it_has_more_heap() {
        start(SMALL_HEAP);
        cluster.node(2).kill();
        restart(0, MemoryBudget.DEFAULT_HEAP_BYTES);
        restart(1, MemoryBudget.DEFAULT_HEAP_BYTES);

        var client = withBacklog(0);
        client.popUntilBusy("g");
        assertThat(busy(client.pop("g"))).contains("node n2");

        cluster.node(2).machine.heap(2 * SMALL_HEAP);
        cluster.node(2).start();
        cluster.pass(REPORTED);
        done(client(0).pop("g"));
        assertThat(used(2)).isEqualTo(used(0));
    }

    @Test
    @Tag("long")
    void a_node_that_reports_nothing_is_taken_to_have_the_leaders_heap() {
        cluster.node(2).surroundings = LosingNetwork.where((_, channel) -> channel.equals("cluster memory"));
        start(SMALL_HEAP);
        var client = withBacklog(0);

        for (int popped = 0; popped < BACKLOG; popped += 32) done(client.pop("g"));

        assertThat(cluster.node(2).broker().warnings()).anyMatch(warning -> warning.contains("TRIJET_NODE_HEAP=2m"));
    }

    @Test
    @Tag("long")
    void state_from_a_larger_heap_stops_neither_healthy_groups_nor_its_deletion() {
        start(MemoryBudget.DEFAULT_HEAP_BYTES);
        var client = withBacklog(0);
        var held = new ArrayList<StateClient.Held>();
        while (held.size() < BACKLOG) held.addAll(StateClient.held("g", client.pop("g")));
        done(client.pop("healthy", 1));

        restart(2, SMALL_HEAP / 4);

        assertThat(client.fail(held.subList(0, 1000), 60_000))
                .extracting(Frame::code)
                .startsWith(0)
                .endsWith(ResponseCode.SYSTEM_BUSY);
        for (int round = 0; round < 2; round++)
            for (var message : StateClient.held("healthy", client.pop("healthy"))) done(client.acknowledge(message));
        done(client.putGroup("new", 1));
        done(client.ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", "g"));
        assertThat(used(2)).isLessThan(LIMIT / 40);
    }

    @Test
    @Tag("long")
    void a_node_that_cannot_load_its_state_names_a_heap_with_which_it_starts() {
        start(MemoryBudget.DEFAULT_HEAP_BYTES);
        var client = client(0);
        for (int key = 0; key < 400; key++) done(client.putValue("k" + key, 4000));
        cluster.pass(Duration.ofSeconds(7));

        assertThatThrownBy(() -> restart(2, SMALL_HEAP)).hasStackTraceContaining("start it with TRIJET_NODE_HEAP=3m");

        restart(2, 3 << 20);
        assertThat(used(2)).isEqualTo(used(0));
    }

    @Test
    @Tag("long")
    void a_leader_counts_a_replicas_broker_names_of_which_it_has_no_replica_itself() {
        cluster = cluster(5);
        for (var node : cluster.nodes) node.machine.heap(16 * SMALL_HEAP);
        var list = threeReplicas();
        var both = cluster.nodes.stream()
                .filter(node -> list.hasReplica(1, node.config.self()) && list.hasReplica(2, node.config.self()))
                .findFirst()
                .orElseThrow();
        both.machine.heap(SMALL_HEAP);
        cluster.start();
        cluster.pass(REPORTED);
        cluster.node(0).broker().proposeNodes(list, _ -> {});
        cluster.pass(Duration.ofSeconds(15));
        var clients = List.of(withBacklog(1), withBacklog(2));
        var apart = list.votersOf(2).stream()
                .filter(node -> !list.hasReplica(1, node))
                .sorted()
                .findFirst()
                .orElseThrow();
        both.broker().transfer(NAMES.get(2), apart, _ -> {});
        cluster.pass(Duration.ofSeconds(1));
        assertThat(both.shard(2).replication().leader()).contains(apart);

        for (int group = 0; group < 6; group++) clients.get(group / 3).popUntilBusy("g" + group);

        assertThat(used(cluster.nodes.indexOf(both))).isBetween(LIMIT * 4 / 5, LIMIT);
    }
}
