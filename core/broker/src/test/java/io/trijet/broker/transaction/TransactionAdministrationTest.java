// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.transaction.TransactionTest.end;
import static io.trijet.broker.transaction.TransactionTest.half;
import static io.trijet.protocol.message.MessageSysFlag.TRANSACTION_ROLLBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.TransactionRequest.DecideTransaction;
import io.trijet.protocol.TransactionRequest.ListTransactions;
import io.trijet.protocol.TransactionRequest.Stage;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.TransactionPage;
import io.trijet.protocol.body.TransactionPage.Entry;
import io.trijet.protocol.body.TransactionPage.State;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedArchive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What an operator sees of transactions that no producer decides, and can do about them.
final class TransactionAdministrationTest {
    private static final TransactionLimits LIMITS =
            new TransactionLimits(Duration.ofSeconds(30), Duration.ofSeconds(1), 1);

    private ConsumerWorld world = ConsumerWorld.configured(ReplicationMode.RAFT, 3, settings -> settings.with(LIMITS));

    private Frame ask(int code, Fields fields) {
        return world.ask(world.leader(), world.connect(), code, fields);
    }

    private TransactionPage page(Stage stage, long index) {
        var fields = new ListTransactions(Optional.of("orders"), stage, index).fields();
        var answer = ask(RequestCode.LIST_TRANSACTIONS, fields);
        for (int i = 0; i < 5 && answer.code() == ResponseCode.SYSTEM_BUSY; i++) {
            world.world.runFor(SECOND);
            answer = ask(RequestCode.LIST_TRANSACTIONS, fields);
        }
        assertThat(answer.code()).as(answer.remark()).isZero();
        return TransactionPage.fromJson(Json.read(answer.body()));
    }

    private List<Entry> list(Stage stage) {
        var page = page(stage, 0);
        var entries = new ArrayList<>(page.entries());
        while (!page.isLast()) {
            page = page(stage, page.next());
            entries.addAll(page.entries());
        }
        return entries;
    }

    private Entry transactionIn(Stage stage) {
        world.send("orders", 0, "the order", half("k1"));
        if (stage == Stage.GIVEN_UP) world.world.runFor(40 * SECOND);
        return list(stage).getFirst();
    }

    private Fields decision(Entry entry, Stage stage, boolean isCommit) {
        long verdictEnd = page(Stage.VERDICT, 0).next();
        return new DecideTransaction("orders", "k1", stage, entry.index(), isCommit, verdictEnd).fields();
    }

    private int decide(Fields decision) {
        return ask(RequestCode.DECIDE_TRANSACTION, decision).code();
    }

    private Accounts accounts() {
        return Accounts.fromJson(Json.read(
                ask(RequestCode.GET_ACCOUNTS, Fields.of("topic", "orders")).body()));
    }

    private List<String> delivered(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 0);
        return ConsumerWorld.bodies(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull));
    }

    @Test
    void transactions_are_listed_and_counted_by_topic() {
        for (int i = 0; i < 150; i++) world.send(i % 3 == 0 ? "others" : "orders", 0, "order", half("k" + i));
        assertThat(list(Stage.UNDECIDED)).hasSize(100).doesNotHaveDuplicates();
        assertThat(accounts().accounts().getFirst().undecided()).isEqualTo(100);

        world.world.runFor(40 * SECOND);

        assertThat(list(Stage.UNDECIDED)).isEmpty();
        assertThat(list(Stage.GIVEN_UP)).hasSize(100).doesNotHaveDuplicates();
        assertThat(accounts().accounts().getFirst().undecided()).isZero();
        assertThat(accounts().drops()).singleElement().satisfies(drop -> {
            assertThat(drop.reason()).isEqualTo(DropReason.TRANSACTION_GIVEN_UP);
            assertThat(drop.count()).isEqualTo(100);
        });
    }

    @ParameterizedTest
    @CsvSource({"UNDECIDED, true", "UNDECIDED, false", "GIVEN_UP, true", "GIVEN_UP, false"})
    void a_verdict_holds_once_although_it_is_repeated_and_the_leader_dies(Stage stage, boolean isCommit) {
        var entry = transactionIn(stage);
        var decision = decision(entry, stage, isCommit);
        var opposite = decision(entry, stage, !isCommit);

        world.post(world.leader(), world.connect(), RequestCode.DECIDE_TRANSACTION, decision);
        assertThat(decide(opposite)).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        world.world.runFor(SECOND / 5);
        assertThat(delivered("orders")).isEmpty();
        assertThat(list(Stage.UNDECIDED)).isEmpty();
        world.leader().cutPower();
        world.world.runFor(10 * SECOND);
        assertThat(decide(decision)).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        world.world.runFor(40 * SECOND);

        assertThat(delivered("orders")).isEqualTo(isCommit ? List.of("the order") : List.of());
        assertThat(list(Stage.GIVEN_UP)).hasSize(stage == Stage.GIVEN_UP ? 1 : 0);
        assertThat(list(Stage.VERDICT)).singleElement().satisfies(verdict -> {
            assertThat(verdict.halfOffset()).isEqualTo(entry.halfOffset());
            assertThat(verdict.state()).isEqualTo(isCommit ? State.COMMITTED : State.ROLLED_BACK);
        });
    }

    /// Afterwards the log has nothing of what came before.
    private void outliveTheLog() {
        for (int hour = 0; hour < 3; hour++) {
            for (int i = 0; i < 7; i++) world.send("logs", 0, "n".repeat(340_000));
            world.node(0).machine().clock().jumpWall(Duration.ofMinutes(61).toMillis());
            world.world.runFor(120 * SECOND);
        }
        assertThat(delivered(Names.HALF_TOPIC)).isEmpty();
    }

    private void keepOrdersForAMonth(boolean hasArchive) {
        world = ConsumerWorld.configured(
                ReplicationMode.SINGLE,
                1,
                settings -> settings.with(LIMITS)
                        .with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95))
                        .with(settings.limits().with(Limit.ARCHIVE_AFTER, 1)));
        if (hasArchive) world.node(0).machine().archive(new SimulatedArchive(world.world));
        restart();
        world.createTopic("orders", 1, "+reserve.time=720");
    }

    @Test
    void an_archived_transaction_is_listed_and_decided_once_it_is_fetched() {
        keepOrdersForAMonth(true);
        var entry = transactionIn(Stage.GIVEN_UP);
        var decision = decision(entry, Stage.GIVEN_UP, true);
        world.createTopic("audit", 1, "+reserve.time=720");
        for (int i = 0; i < 7; i++) world.send("audit", 0, "n".repeat(340_000));
        outliveTheLog();

        assertThat(decide(decision)).isEqualTo(ResponseCode.SYSTEM_BUSY);
        restart();
        var listing = new ListTransactions(Optional.of("orders"), Stage.GIVEN_UP, 0);
        assertThat(ask(RequestCode.LIST_TRANSACTIONS, listing.fields()).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);

        assertThat(list(Stage.GIVEN_UP)).containsExactly(entry);
        assertThat(decide(decision)).isZero();
        world.world.runFor(3 * SECOND);
        assertThat(delivered("orders")).containsExactly("the order");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_given_up_transaction_and_its_verdict_live_as_long_as_its_topics_messages(boolean hasArchive) {
        keepOrdersForAMonth(hasArchive);
        var entry = transactionIn(Stage.GIVEN_UP);
        outliveTheLog();

        assertThat(list(Stage.GIVEN_UP)).containsExactly(entry);
        assertThat(decide(decision(entry, Stage.GIVEN_UP, true))).isZero();
        world.world.runFor(3 * SECOND);
        assertThat(delivered("orders")).containsExactly("the order");

        outliveTheLog();
        restart();
        assertThat(list(Stage.VERDICT)).extracting(Entry::halfOffset).containsExactly(entry.halfOffset());
    }

    private void restart() {
        world.node(0).kill();
        world.node(0).start();
        world.world.runFor(3 * SECOND);
    }

    @Test
    void undecided_transactions_from_a_saved_index_are_counted_by_topic() {
        world = ConsumerWorld.configured(
                ReplicationMode.SINGLE, 1, settings -> settings.with(new IndexConfig(10, 1 << 18)));
        for (int i = 0; i < 30; i++) world.send("orders", 0, "order", half("k" + i));
        for (int i = 0; i < 4; i++) world.send("logs", 0, "n".repeat(340_000));
        world.settle();
        restart();

        assertThat(accounts().isComplete()).isTrue();
        assertThat(accounts().accounts().getFirst().undecided()).isEqualTo(30);
    }

    @Test
    void a_forwarded_verdict_is_recorded_with_the_operators_address() {
        var decision = decision(transactionIn(Stage.GIVEN_UP), Stage.GIVEN_UP, true);
        var follower = world.node(world.node(0).leads() ? 1 : 0);
        var operator = world.connect();

        assertThat(world.ask(follower, operator, RequestCode.DECIDE_TRANSACTION, decision)
                        .code())
                .isZero();

        assertThat(world.leader().broker().parts().events().after(0, 0))
                .map(event -> event.text() + " by " + event.who())
                .contains(
                        "transaction commit orders by - at " + operator.remote().host());
    }

    @Test
    void a_producers_late_decision_leaves_a_given_up_transaction_to_the_operator() {
        var sent = world.send("orders", 0, "order", half("k1"));
        world.world.runFor(40 * SECOND);
        ask(RequestCode.END_TRANSACTION, end(sent, MessageSysFlag.TRANSACTION_COMMIT));

        assertThat(decide(decision(list(Stage.GIVEN_UP).getFirst(), Stage.GIVEN_UP, true)))
                .isZero();
        world.world.runFor(3 * SECOND);

        assertThat(delivered("orders")).containsExactly("order");
    }

    @Test
    void a_producers_earlier_decision_wins() {
        var sent = world.send("orders", 0, "order", half("k1"));
        var decision = decision(list(Stage.UNDECIDED).getFirst(), Stage.UNDECIDED, true);
        ask(RequestCode.END_TRANSACTION, end(sent, TRANSACTION_ROLLBACK));

        assertThat(decide(decision)).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(list(Stage.VERDICT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"topic, others", "msgId, k2", "index, -1", "index, 9223372036854775807", "stage, VERDICT", "stage, x"})
    void a_decision_that_does_not_describe_its_transaction_is_rejected(String field, String value) {
        var decision = decision(transactionIn(Stage.GIVEN_UP), Stage.GIVEN_UP, true);

        assertThat(decide(Fields.builder().addAll(decision).add(field, value).build()))
                .isIn(ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.INVALID_PARAMETER);
        assertThat(decide(decision)).isZero();
    }

    @Test
    void a_message_is_not_committed_to_a_deleted_topic() {
        var decision = decision(transactionIn(Stage.GIVEN_UP), Stage.GIVEN_UP, true);
        ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "orders"));

        assertThat(decide(decision)).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void a_producers_commit_to_a_deleted_topic_is_counted_as_dropped() {
        var sent = world.send("orders", 0, "order", half("k1"));
        world.heartbeat(world.leader(), world.connect(), "c", "g", "orders", "*");
        assertThat(accounts().accounts()).map(Account::undecided).containsExactly(1L, 1L);

        ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "orders"));
        for (int i = 0; i < 2; i++) ask(RequestCode.END_TRANSACTION, end(sent, MessageSysFlag.TRANSACTION_COMMIT));

        assertThat(accounts().drops())
                .map(drop -> drop.at(0))
                .containsExactly(Drop.of(Drop.ANY, "orders", DropReason.DELETION, 1));
    }

    @Test
    void a_producers_commit_reaches_a_topic_that_was_created_again() {
        var sent = world.send("orders", 0, "order", half("k1"));
        ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "orders"));
        world.createTopic("orders", 1);

        ask(RequestCode.END_TRANSACTION, end(sent, MessageSysFlag.TRANSACTION_COMMIT));

        var pull = ConsumerWorld.pull("g", "orders", 0, 0, 4, 0, "*", 1);
        var answer = world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull);
        assertThat(ConsumerWorld.bodies(answer)).containsExactly("order");
        assertThat(accounts().drops()).isEmpty();
    }

    @Test
    void a_corrupt_transaction_is_reported_and_not_decided() {
        world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings.with(LIMITS));
        var decision = decision(transactionIn(Stage.UNDECIDED), Stage.UNDECIDED, true);
        world.settle();
        assertThat(world.leader().rot("the order")).isTrue();

        assertThat(page(Stage.UNDECIDED, 0).corruptCount()).isEqualTo(1);
        assertThat(decide(decision)).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
