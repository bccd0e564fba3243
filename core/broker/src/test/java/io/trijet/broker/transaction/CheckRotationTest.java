// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.transaction.TransactionTest.checks;
import static io.trijet.broker.transaction.TransactionTest.end;
import static io.trijet.broker.transaction.TransactionTest.half;
import static io.trijet.protocol.message.MessageSysFlag.TRANSACTION_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Who is asked about a transaction before it is given up, when each producer is connected to one node only.
final class CheckRotationTest {
    private ConsumerWorld world = worldOf(ReplicationMode.RAFT, 3, 3);

    private static ConsumerWorld worldOf(ReplicationMode mode, int nodeCount, int maxChecks) {
        var limits =
                new TransactionLimits(Duration.ofSeconds(2), Duration.ofSeconds(maxChecks == 1 ? 20 : 2), maxChecks);
        var created = ConsumerWorld.configured(mode, nodeCount, settings -> settings.with(limits));
        created.createTopic("orders", 1);
        return created;
    }

    private ClientLine producer(int node, String id) {
        var line = world.connect();
        var heartbeat = new Heartbeat(id, List.of("payers"), List.of(), 0, false);
        world.ask(world.node(node), line, RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
        return line;
    }

    private List<String> delivered(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 0);
        return ConsumerWorld.bodies(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void every_producer_on_every_node_gets_a_check_for_every_transaction(int producerCount) {
        var lines = IntStream.range(0, producerCount)
                .mapToObj(i -> producer(i % 3, "p" + i))
                .toList();
        var keys = List.of("k1", "k2", "k3");
        for (var key : keys) world.send("orders", 0, key, half(key));
        world.world.runFor(40 * SECOND);

        for (var line : lines)
            assertThat(checks(line))
                    .extracting(check -> check.fields().get("msgId"))
                    .containsExactlyInAnyOrderElementsOf(keys);
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).hasSize(3);
    }

    @Test
    void the_next_leader_checks_with_the_producers_that_have_not_had_a_turn() {
        int follower = world.node(0).leads() ? 1 : 0;
        var lines =
                IntStream.range(0, 8).mapToObj(i -> producer(follower, "p" + i)).toList();
        world.send("orders", 0, "order", half("k1"));
        world.world.runFor(10 * SECOND);
        assertThat(lines).anyMatch(line -> checks(line).isEmpty());

        world.leader().kill();
        world.world.runFor(50 * SECOND);

        assertThat(lines).noneMatch(line -> checks(line).isEmpty());
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).containsExactly("order");
    }

    /// Until an upgrade is finished, the sender's node recognizes its turn by that number alone.
    @Test
    void the_sender_gets_every_other_check_also_after_a_leader_change() {
        world = worldOf(ReplicationMode.RAFT, 3, 6);
        int follower = world.node(0).leads() ? 1 : 0;
        var sender = producer(follower, "sender");
        producer(follower, "other");
        var sentBy = MessageProperties.of(PropertyNames.SENDER, "sender").encodedText();
        world.send("orders", 0, "order", half("k1") + sentBy);
        world.world.runUntil(() -> !checks(sender).isEmpty(), 10 * SECOND);
        world.world.runFor(SECOND / 2);

        world.leader().kill();
        world.world.runFor(30 * SECOND);

        assertThat(checks(sender))
                .flatMap(ConsumerWorld::messages)
                .map(half -> half.properties()
                        .get(PropertyNames.TRANSACTION_CHECK_TIMES)
                        .orElseThrow())
                .containsExactly("1", "3", "5");
    }

    @Test
    void checks_reach_another_node_while_sends_fill_the_memory_for_requests() {
        var line = producer(world.node(0).leads() ? 1 : 0, "p");
        for (int i = 0; i < 20; i++) world.send("orders", 0, "n".repeat(20_000), half("k" + i));
        for (int node = 0; node < 3; node++) {
            var memory = world.node(node).machine().environment().memory();
            memory.open(MemoryHolder.HTTP_RESPONSES).set(memory.heapBytes());
        }

        world.world.runFor(20 * SECOND);

        assertThat(checks(line).stream()
                        .map(check -> check.fields().get("msgId"))
                        .distinct())
                .hasSize(20);
    }

    @Test
    void transactions_that_await_a_nodes_clients_do_not_stop_later_checks() {
        world = worldOf(ReplicationMode.RAFT, 3, 1);
        int leader = IntStream.range(0, 3)
                .filter(i -> world.node(i).leads())
                .findFirst()
                .orElseThrow();
        var from = world.node(leader).machine().id();
        var deaf = world.node((leader + 1) % 3).machine().id();
        var line = producer(leader, "p");
        // The leader forgets that node's clients, and then hears it but cannot ask for them.
        world.network.brokenByCut(0);
        world.network.preventRelaying();
        world.network.cut(from, deaf);
        world.world.runFor(5 * SECOND);
        world.network.healAll();
        world.network.drop(NodeConfig.CLIENTS_CHANNEL);
        for (int i = 0; i < 1000; i++) world.postSend(world.leader(), line, "orders", 0, "order", half("k" + i));
        world.world.runFor(30 * SECOND);
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).isEmpty();

        world.send("orders", 0, "order", half("later"));
        world.world.runFor(10 * SECOND);

        assertThat(checks(line).getLast().fields().get("msgId")).isEqualTo("later");
    }

    @Test
    void producers_that_keep_arriving_do_not_keep_a_transaction_forever() {
        world.send("orders", 0, "order", half("k1"));
        for (int i = 0; i < 60; i++) {
            producer(i % 3, "p" + i);
            world.world.runFor(SECOND);
        }
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).containsExactly("order");
    }

    @Test
    void a_transaction_is_not_given_up_while_its_decision_waits_behind_another() {
        world = worldOf(ReplicationMode.SYNC, 2, 1);
        var line = producer(0, "p");
        var checked = world.send("orders", 0, "checked", half("k1"));
        world.world.runFor(5 * SECOND);
        assertThat(checks(line)).hasSize(1);

        // Without the replica this half message is not indexed, and its decision holds up the queue.
        world.node(1).kill();
        int sending = world.postSend(world.leader(), line, "orders", 0, "unsafe", half("k2"));
        world.world.runFor(6 * SECOND);
        for (var sent : List.of(line.answer(sending).orElseThrow(), checked))
            world.post(world.leader(), line, RequestCode.END_TRANSACTION, end(sent, TRANSACTION_COMMIT));
        world.world.runFor(30 * SECOND);
        world.node(1).start();
        world.world.runFor(10 * SECOND);

        assertThat(delivered("orders")).containsExactly("unsafe", "checked");
    }
}
