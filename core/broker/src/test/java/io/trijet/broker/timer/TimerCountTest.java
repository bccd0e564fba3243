// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The tally of pending timers, as accounts and metrics report it.
final class TimerCountTest {
    private static final String HOUR = SmallLog.delay(3_600_000);
    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofDays(1), 2 << 20));

    TimerCountTest() {
        world.createTopic("T", 1);
    }

    private Frame ask(int code, String... fields) {
        var answer = world.ask(world.leader(), world.connect(), code, Fields.of(fields));
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private long delayedCount() {
        world.settle();
        var accounts = Accounts.fromJson(
                Json.read(ask(RequestCode.GET_ACCOUNTS, "topic", "T").body()));
        assertThat(accounts.isComplete()).isTrue();
        return accounts.accounts().stream()
                .filter(row -> row.group().isEmpty())
                .mapToLong(Account::delayed)
                .sum();
    }

    private long bytes() {
        world.settle();
        return world.leader().machine().meter().gauge(BrokerMetric.DELAYED_PENDING_BYTES);
    }

    private void restartAll() {
        for (int i = 0; i < 3; i++) world.node(i).cutPower();
        for (int i = 0; i < 3; i++) world.node(i).start();
        world.world.runFor(5 * SECOND);
    }

    @Test
    void the_timer_count_is_exact_after_deliveries_recalls_copies_restarts_and_snapshots() {
        for (int i = 0; i < 300; i++) world.send("T", 0, "m" + i, HOUR);
        long bytes = bytes();
        var handle = Objects.requireNonNull(
                world.send("T", 0, "recalled", HOUR).fields().get("recallHandle"));
        for (int i = 0; i < 100; i++) world.send("T", 0, "soon", SmallLog.delay(100L * i));
        restartAll();
        ask(RequestCode.RECALL_MESSAGE, "producerGroup", "p", "topic", "T", "recallHandle", handle);
        SmallLog.fill(world, 5);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED)).isPositive();
        assertThat(bytes()).isPositive().isEqualTo(bytes);

        var replaced = world.leader();
        replaced.replaceDisk();
        world.world.runFor(20 * SECOND);
        world.leader().broker().transfer(ConsumerWorld.SHARD, replaced.machine().id(), _ -> {});
        assertThat(delayedCount()).isEqualTo(300);
        assertThat(replaced.leads()).isTrue();
        assertThat(bytes()).isEqualTo(bytes);
    }

    @Test
    void timers_for_a_deleted_topic_do_not_count_for_a_new_one() {
        for (int i = 0; i < 25; i++) world.send("T", 0, "void", SmallLog.delay(30_000));
        ask(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", "T");
        assertThat(bytes()).isZero();
        world.createTopic("T", 1);
        for (int i = 0; i < 12; i++) world.send("T", 0, "new", HOUR);
        restartAll();
        assertThat(delayedCount()).isEqualTo(12);
        world.world.runFor(30 * SECOND);
        assertThat(delayedCount()).isEqualTo(12);
    }
}
