// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a group is owed, and what is dropped for it. The topic keeps its messages for an hour.
final class AccountsTest {
    private static final int NODES = 3;
    private static final String RETRIES = Names.retryTopic("g");
    private static final String DEAD = Names.deadLetterTopic("g");

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, NODES);
    private final PoppingClient client = new PoppingClient(world, "g");

    AccountsTest() {
        world.createTopic("T", 1, "+reserve.time=1");
        client.configure("\"retryMaxTimes\":3");
        send(10);
    }

    private void send(int count) {
        for (int i = 0; i < count; i++)
            assertThat(world.send("T", 0, "m" + i).code()).isZero();
    }

    private void sendDelayed() {
        assertThat(world.send("T", 0, "later", "TIMER_DELAY_SEC\u0001600\u0002").code())
                .isZero();
    }

    private Frame ask(int code, String... fields) {
        var answer = world.ask(world.leader(), world.connect(), code, Fields.of(fields));
        assertThat(answer.code()).as(String.valueOf(answer.remark())).isZero();
        return answer;
    }

    private void commit(long offset) {
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup",
                "g",
                "topic",
                "T",
                "queueId",
                "0",
                "commitOffset",
                "" + offset);
    }

    private void reset(long offset) {
        ask(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                "group",
                "g",
                "topic",
                "T",
                "queueId",
                "0",
                "timestamp",
                "0",
                "offset",
                "" + offset);
    }

    private Frame pull(long offset) {
        return world.ask(
                world.leader(),
                client.line(),
                RequestCode.PULL_MESSAGE,
                ConsumerWorld.pull("g", "T", 0, offset, 4, 0, "*", 1));
    }

    private void sendBack(long offset, int delayLevel) {
        long position = ConsumerWorld.messages(pull(offset)).getFirst().physicalOffset();
        ask(RequestCode.CONSUMER_SEND_MSG_BACK, "group", "g", "offset", "" + position, "delayLevel", "" + delayLevel);
    }

    private Accounts accounts(String... fields) {
        return Accounts.fromJson(Json.read(ask(RequestCode.GET_ACCOUNTS, fields).body()));
    }

    private Accounts ofGroup() {
        return accounts("consumerGroup", "g");
    }

    private static NodeView.ShardView view(ConsumerWorld.Node node) {
        return node.broker().view().shards().getFirst();
    }

    private void jump(Duration time) {
        for (int node = 0; node < NODES; node++)
            world.node(node).machine().clock().jumpWall(time.toMillis());
    }

    private void pass(Duration time) {
        jump(time);
        world.world.runFor(40 * SECOND);
    }

    /// Returns as soon as the messages below the offset are gone, before a sweep has seen that.
    private void expireBelow(long offset) {
        jump(Duration.ofHours(2));
        for (int i = 0; i < 400 && minOffset() < offset; i++) world.world.runFor(SECOND / 10);
        assertThat(minOffset()).isEqualTo(offset);
    }

    private long minOffset() {
        return ConsumerWorld.number(ask(RequestCode.GET_MIN_OFFSET, "topic", "T", "queueId", "0"), "offset");
    }

    /// In the answer at once, and in every replica's state after a sweep.
    private void assertDropped(Drop... expected) {
        assertThat(ofGroup().drops()).map(drop -> drop.at(0)).containsExactly(expected);
        assertRecorded(expected);
    }

    private void assertRecorded(Drop... expected) {
        world.world.runFor(8 * SECOND);
        for (int node = 0; node < NODES; node++)
            assertThat(view(world.node(node)).state().drops())
                    .map(drop -> drop.at(0))
                    .containsExactly(expected);
    }

    private static Drop dropped(DropReason reason, long count) {
        return Drop.of("g", "T", reason, count);
    }

    @Test
    void each_message_of_a_pulling_group_is_counted_in_exactly_one_state() {
        sendDelayed();
        sendBack(0, 1);
        sendBack(1, 10);
        sendBack(2, 10);
        sendBack(3, -1);
        commit(5);
        world.world.runFor(5 * SECOND);

        var ofTopic = new Account("g", "T", 5, 0, 2, 1, 0, 0, 0);
        var all = List.of(
                new Account("g", DEAD, 0, 0, 0, 0, 0, 1, 0), new Account("g", RETRIES, 0, 0, 1, 0, 0, 0, 0), ofTopic);
        assertThat(ofGroup()).isEqualTo(new Accounts(all, List.of(), List.of(), true, true, false));
        assertThat(ofTopic.owed()).isEqualTo(8);
        assertThat(accounts("topic", "T").accounts())
                .containsExactly(new Account(Drop.ANY, "T", 0, 0, 0, 1, 0, 0, 0), ofTopic);
        for (int node = 0; node < NODES; node++) {
            assertThat(view(world.node(node)).accounts().groups()).containsExactly("g");
            assertThat(view(world.node(node)).accounts().byGroup().apply("g")).isEqualTo(all);
        }
    }

    @Test
    void a_popped_message_counts_as_in_flight_until_its_invisible_time_ends() {
        client.pop(client.request("T"));
        client.fail();
        send(2);
        client.pop(client.request("T"));
        send(1);

        assertThat(ofGroup().accounts()).containsExactly(new Account("g", "T", 1, 2, 10, 0, 0, 0, 0));
    }

    @Test
    void a_topic_has_an_account_for_each_group_that_subscribes() {
        for (int i = 0; i < 40; i++) world.heartbeat(world.leader(), world.connect(), "c" + i, "g" + i, "T", "*");

        assertThat(accounts("topic", "T").accounts())
                .filteredOn(account -> account.unread() == 10)
                .hasSize(40);
        assertThat(client.ask(RequestCode.GET_ACCOUNTS, Fields.builder()).code())
                .isEqualTo(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    void expired_messages_of_an_absent_group_are_counted_once_across_failovers_and_commits() {
        commit(3);
        expireBelow(10);
        assertDropped(dropped(DropReason.RETENTION, 7));

        for (long offset : new long[] {3, 10, 1, 10}) {
            var leader = world.leader();
            leader.kill();
            world.world.runFor(5 * SECOND);
            leader.start();
            world.world.runFor(15 * SECOND);
            commit(offset);
            assertDropped(dropped(DropReason.RETENTION, 7));
        }
        assertThat(view(world.leader()).state().dropTable().watermark("g", new QueueKey("T", 0)))
                .isEmpty();
    }

    @Test
    void the_sweep_does_not_log_the_same_drops_twice() {
        commit(3);
        pass(Duration.ofHours(2));
        var counted = view(world.leader()).state();

        world.world.runFor(60 * SECOND);

        assertThat(counted.drops()).hasSize(1);
        assertThat(view(world.leader()).state()).isSameAs(counted);
    }

    @Test
    void a_commit_past_expired_messages_counts_them() {
        commit(3);
        expireBelow(10);
        commit(10);

        assertDropped(dropped(DropReason.RETENTION, 7));
    }

    @Test
    void a_pop_past_expired_messages_counts_them_whether_they_were_popped_or_not() {
        client.pop(client.request("T"));
        send(2);
        expireBelow(12);
        send(1);

        assertThat(client.popBodies("T")).hasSize(1);
        assertDropped(dropped(DropReason.RETENTION, 12));
    }

    @Test
    void the_deliveries_of_an_absent_group_end_with_their_messages() {
        client.pop(client.request("T"));
        pass(Duration.ofHours(2));

        assertDropped(dropped(DropReason.RETENTION, 10));
        assertThat(ofGroup().accounts()).map(Account::owed).containsExactly(0L);
    }

    @Test
    void a_group_is_owed_a_queue_that_was_added_in_its_absence() {
        commit(10);
        world.createTopic("T", 2, "+reserve.time=1");
        world.send("T", 1, "new");
        assertDropped();
        pass(Duration.ofHours(2));

        assertDropped(dropped(DropReason.RETENTION, 1));
    }

    @Test
    void messages_that_expired_before_a_group_started_are_not_counted_as_dropped() {
        expireBelow(10);
        commit(0);
        assertDropped();
        commit(10);
        assertDropped();
    }

    @Test
    void messages_that_broadcasting_consumers_miss_are_counted_once() {
        expireBelow(10);
        world.heartbeat(world.leader(), client.line(), "c", "g", MessageModel.BROADCASTING);
        for (long offset : new long[] {0, 4, 4})
            assertThat(pull(offset).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);

        assertDropped(dropped(DropReason.RETENTION, 6));
    }

    @Test
    void drops_of_a_broadcasting_group_ignore_its_stored_offset() {
        commit(1);
        world.heartbeat(world.leader(), client.line(), "c", "g", MessageModel.BROADCASTING);
        expireBelow(10);
        assertDropped();

        pull(8);
        assertDropped(dropped(DropReason.RETENTION, 2));
        assertThat(ofGroup().accounts()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLUSTERING", "BROADCASTING"})
    void a_restart_records_no_drops_for_an_offset_that_the_group_does_not_use(MessageModel model) {
        commit(1);
        var topic = model == MessageModel.BROADCASTING ? "T" : "other";
        world.heartbeat(world.leader(), client.line(), "c", "g", model, Subscription.ofTags(topic, "*", 1));
        expireBelow(10);
        assertDropped();

        client.ask(
                RequestCode.UNREGISTER_CLIENT,
                Fields.builder().add("clientID", "c").add("consumerGroup", "g"));
        assertRecorded();

        world.world.runFor(600 * SECOND);
        assertRecorded(dropped(DropReason.RETENTION, 9));
    }

    @Test
    void expired_dead_letters_have_a_reason_of_their_own() {
        world.createTopic(DEAD, 1, "+reserve.time=1");
        sendBack(0, -1);
        commit(10);
        assertDropped();
        pass(Duration.ofHours(2));

        assertDropped(Drop.of("g", DEAD, DropReason.DEAD_LETTER_RETENTION, 1));
    }

    @Test
    void a_reset_drops_the_unacknowledged_and_the_unread_messages_below_its_offset() {
        var popped = client.pop(client.request("T"));
        client.acknowledge(popped, ConsumerWorld.messages(popped).get(1));
        reset(4);
        assertDropped(dropped(DropReason.RESET, 3));
        reset(9);
        reset(9);

        assertDropped(dropped(DropReason.RESET, 8));
        assertThat(ofGroup().accounts()).containsExactly(new Account("g", "T", 1, 0, 0, 0, 0, 0, 1));
    }

    @Test
    void deleting_a_topic_counts_its_unread_popped_and_delayed_messages_as_dropped() {
        client.pop(client.request("T"));
        send(2);
        sendDelayed();
        world.settle();
        for (int i = 0; i < 2; i++) ask(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", "T");
        assertDropped(dropped(DropReason.DELETION, 13));
        world.createTopic("T", 1);
        commit(12);

        assertThat(minOffset()).isEqualTo(12);
        assertDropped(dropped(DropReason.DELETION, 13));
    }

    @Test
    void a_deleted_group_loses_its_unread_messages_only_with_its_offsets() {
        client.pop(client.request("T"));
        send(2);
        ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", "g");
        assertDropped(dropped(DropReason.DELETION, 10));
        ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", "g", "cleanOffset", "true");

        assertDropped(dropped(DropReason.DELETION, 12));
    }

    @Test
    void a_failure_in_a_group_without_retries_is_a_drop_and_is_remembered_for_thirty_days() {
        client.configure("\"retryQueueNums\":0");
        sendBack(0, 0);
        pass(Duration.ofDays(29));
        assertDropped(dropped(DropReason.RETRIES_DISABLED, 1));
        pass(Duration.ofDays(2));

        assertDropped();
    }

    @Test
    void nothing_is_recorded_before_the_upgrade_is_finished() {
        var old = ConsumerWorld.ofOldVersion(ReplicationMode.SYNC, 2);
        var tool = new PoppingClient(old, "g");
        old.createTopic("T", 1);
        old.send("T", 0, "skipped");
        tool.configure("\"retryMaxTimes\":3");
        var reset = Fields.builder().add("group", "g").add("topic", "T").add("timestamp", -1);
        assertThat(tool.ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset).code())
                .isZero();

        var answer = Accounts.fromJson(
                Json.read(tool.ask(RequestCode.GET_ACCOUNTS, Fields.builder().add("topic", "T"))
                        .body()));
        assertThat(answer.countsDrops()).isFalse();
        assertThat(answer.drops()).isEmpty();
    }

    @Test
    void a_leader_that_is_cut_off_reports_no_accounts() {
        var leader = world.leader();
        for (int node = 0; node < NODES; node++)
            if (!world.node(node).equals(leader)) world.node(node).kill();
        int opaque = world.post(leader, client.line(), RequestCode.GET_ACCOUNTS, Fields.of("topic", "T"));
        world.world.runFor(20 * SECOND);

        assertThat(client.line().answer(opaque).filter(answer -> answer.code() == ResponseCode.SUCCESS))
                .isEmpty();
    }
}
