// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.backup.Rebuild;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.name.Language;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Lineage;
import io.trijet.shard.state.RecentForks;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumers that hold offsets of an earlier generation. Group `g` has no committed offset unless a test commits one.
final class StaleOffsetsTest {
    private static final int PUSH = PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND;
    private static final int LITE = PUSH | PullSysFlag.LITE_PULL;
    private static final long TRUSTED = -1;
    private static final long MINUTE = 60 * SECOND;

    private ConsumerWorld world =
            with(ConsumerWorld.single(limits -> limits.with(Limit.VALIDATE_OFFSETS_FOR, Duration.ofHours(1))));
    private int port;

    private static ConsumerWorld with(ConsumerWorld world) {
        world.createTopic("T", 1);
        world.registerPullConsumer(world.connect(), "c", "g", "T");
        return world;
    }

    private void register() {
        world.registerPullConsumer(world.connect(), "c", "g", "T");
        world.settle();
    }

    private void reset(long offset) {
        var fields = queue().add("group", "g").add("timestamp", 0).add("offset", offset);
        assertThat(ask(from(9), RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, fields)
                        .code())
                .isZero();
    }

    private void fetch(ClientLine line, long from, long to) {
        for (long offset = from; offset < to; offset++)
            assertThat(movedTo(line, pull(offset, LITE))).isEqualTo(TRUSTED);
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) world.send("T", 0, "m");
    }

    /// A generation begins at the end of the log, as after `trijet log accept`.
    private void fork() throws IOException {
        var node = world.node(0);
        world.world.runFor(SECOND);
        node.kill();
        node.machine.disk().revive();
        ReplicationFactory.acceptLoss(
                DataDirectory.shard(node.machine.disk(), 0).directory("replication"));
        node.start();
        world.settle();
    }

    /// Three messages, a fork, and five more.
    private void forkAtThree() throws IOException {
        send(3);
        fork();
        send(5);
    }

    private ClientLine from(int host) {
        return world.connectFrom(new Address("10.1.0." + host, ++port));
    }

    private Frame ask(ClientLine line, int code, Fields.Builder fields) {
        return world.ask(world.leader(), line, code, fields.build());
    }

    private static Fields.Builder queue() {
        return Fields.builder().add("consumerGroup", "g").add("topic", "T").add("queueId", 0);
    }

    private static Fields.Builder pull(long offset, int sysFlag) {
        return queue().add("queueOffset", offset)
                .add("maxMsgNums", 1)
                .add("sysFlag", sysFlag)
                .add("commitOffset", offset)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0);
    }

    private long movedTo(ConsumerWorld.Node node, ClientLine line, Fields.Builder pull) {
        var answer = world.ask(node, line, RequestCode.PULL_MESSAGE, pull.build());
        if (answer.code() == ResponseCode.PULL_OFFSET_MOVED) return number(answer, "nextBeginOffset");
        assertThat(answer.code()).isIn(ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND);
        return TRUSTED;
    }

    private long movedTo(ClientLine line, Fields.Builder pull) {
        return movedTo(world.leader(), line, pull);
    }

    private int commit(Fields.Builder fields, long offset) {
        return ask(from(1), RequestCode.UPDATE_CONSUMER_OFFSET, fields.add("commitOffset", offset))
                .code();
    }

    private void commitOneWay(ClientLine line, long offset) {
        commitOneWay(world.leader(), line, offset);
    }

    private void commitOneWay(ConsumerWorld.Node node, ClientLine line, long offset) {
        var fields = queue().add("commitOffset", offset).build();
        var frame = new Frame(
                HeaderEncoding.JSON,
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Language.JAVA,
                FrameCodec.VERSION,
                line.nextOpaque(),
                Frame.ONE_WAY,
                null,
                fields,
                Response.NO_BODY);
        node.lane().post(() -> node.broker().handle(frame, line));
        world.settle();
    }

    private long committed() {
        return number(ask(from(1), RequestCode.QUERY_CONSUMER_OFFSET, queue()), "offset");
    }

    private BrokerState state() {
        world.world.runFor(2 * SECOND);
        return world.leader().broker().view().shards().getFirst().state();
    }

    private void pullFor(int minutes, ClientLine line) {
        for (int minute = 0; minute <= minutes; minute++) {
            assertThat(movedTo(line, pull(0, LITE))).isEqualTo(TRUSTED);
            world.world.runFor(MINUTE);
        }
    }

    private void promote(int number) {
        world.node(number).broker().promote(ConsumerWorld.SHARD, false, _ -> {});
        world.world.runFor(10 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void validation_waits_for_a_cold_consume_queue(boolean commitsFirst) throws IOException {
        world.node(0).restartWith(settings -> settings.with(new IndexConfig(2, 1 << 20)));
        world.settle();
        forkAtThree();
        register();
        var cache = world.node(0).machine.disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        if (commitsFirst) assertThat(commit(queue(), 3)).isZero();
        assertThat(movedTo(from(1), pull(6, LITE | PullSysFlag.COMMIT_OFFSET))).isEqualTo(3);
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    void a_history_that_never_changed_allows_seeks_and_logs_nothing() {
        send(8);
        world.node(0).restartWith(settings -> settings);
        world.settle();

        assertThat(movedTo(from(1), pull(6, LITE))).isEqualTo(TRUSTED);
        assertThat(commit(queue(), 7)).isEqualTo(ResponseCode.SUCCESS);
        assertThat(Lineage.of(state()).entries()).isEmpty();
    }

    @Test
    void a_generation_is_logged_once_with_its_unknown_loss() throws IOException {
        forkAtThree();
        world.node(0).restartWith(settings -> settings);
        world.settle();

        assertThat(Lineage.of(state()).entries()).hasSize(1);
        assertThat(state().drops()).extracting(Drop::reason).containsExactly(DropReason.DATA_LOSS);
        assertThat(movedTo(from(1), pull(6, LITE))).isEqualTo(3);
    }

    @Test
    void a_group_resumes_at_its_committed_offset_however_the_stale_one_arrives() throws IOException {
        commit(queue(), 1);
        forkAtThree();

        commitOneWay(from(1), 6);
        register();
        assertThat(commit(queue(), 6)).isEqualTo(ResponseCode.SYSTEM_ERROR);
        for (long stale : new long[] {2, 6, 8, 99})
            assertThat(movedTo(from(1), pull(stale, PUSH | PullSysFlag.COMMIT_OFFSET)))
                    .isOne();
        assertThat(committed()).isOne();
    }

    @Test
    void an_old_offset_is_not_committed_just_because_its_consumer_has_fetched_past_it() throws IOException {
        commit(queue(), 3);
        forkAtThree();
        var lite = from(1);
        assertThat(movedTo(lite, pull(6, LITE))).isEqualTo(3);
        for (long offset = 3; offset < 8; offset++) movedTo(lite, pull(offset, LITE));

        commitOneWay(lite, 6);
        assertThat(committed()).isEqualTo(3);

        world.world.runFor(30 * SECOND);
        commitOneWay(lite, 8);
        assertThat(committed()).isEqualTo(8);
    }

    @Test
    void a_corrected_consumer_that_takes_its_queue_anew_commits_at_once() throws IOException {
        commit(queue(), 3);
        forkAtThree();
        var push = from(1);
        assertThat(movedTo(push, pull(6, PUSH))).isEqualTo(3);
        ask(push, RequestCode.QUERY_CONSUMER_OFFSET, queue());
        movedTo(push, pull(3, PUSH));

        commitOneWay(push, 4);

        assertThat(committed()).isEqualTo(4);
    }

    /// Otherwise it takes the queue anew as a new group does, possibly at the end.
    @Test
    void a_push_consumer_commits_the_offset_that_it_was_moved_to() throws IOException {
        forkAtThree();
        var push = from(1);

        commitOneWay(push, movedTo(push, pull(6, PUSH)));

        assertThat(state().offset("g", new QueueKey("T", 0))).hasValue(0);
    }

    @Test
    void a_periodic_job_continues_exactly_where_its_last_run_stopped() throws IOException {
        forkAtThree();
        assertThat(movedTo(from(1), pull(3, LITE))).isEqualTo(TRUSTED);
        assertThat(movedTo(from(1), pull(4, LITE)))
                .as("another process on the host")
                .isEqualTo(3);

        for (long offset = 4; offset < 7; offset++) {
            world.world.runFor(6 * MINUTE);

            assertThat(movedTo(from(2), pull(offset, LITE))).isEqualTo(3);
            assertThat(movedTo(from(1), pull(offset + 1, LITE))).isEqualTo(3);
            assertThat(movedTo(from(1), pull(offset, LITE))).isEqualTo(TRUSTED);
        }
        world.world.runFor(6 * MINUTE);
        assertThat(movedTo(from(1), pull(6, LITE))).isEqualTo(3);
    }

    @Test
    void a_pull_at_the_maximum_integer_or_long_is_moved_to_the_end_of_the_queue() throws IOException {
        send(3);
        assertThat(movedTo(from(1), pull(Long.MAX_VALUE, PUSH))).isEqualTo(3);
        assertThat(movedTo(from(1), pull(Integer.MAX_VALUE, PUSH))).isEqualTo(3);

        fork();
        send(5);
        var latest = from(1);

        assertThat(movedTo(latest, pull(Long.MAX_VALUE, PUSH))).isEqualTo(8);
        assertThat(movedTo(latest, pull(8, PUSH))).isEqualTo(TRUSTED);
    }

    @Test
    void after_a_fork_a_broadcasting_push_consumer_is_moved_back_over_what_it_may_have_cached() throws IOException {
        forkAtThree();

        assertThat(movedTo(from(1), pull(3, PUSH))).isEqualTo(TRUSTED);
        assertThat(movedTo(from(1), pull(6, PUSH))).isZero();
    }

    @Test
    void a_host_may_seek_after_pulling_long_enough_but_a_late_host_is_still_corrected() throws IOException {
        forkAtThree();
        pullFor(0, from(2));
        pullFor(15, from(1));
        pullFor(0, from(2));

        assertThat(movedTo(from(1), pull(6, LITE))).isEqualTo(TRUSTED);
        assertThat(movedTo(from(2), pull(6, LITE))).isEqualTo(3);

        fork();
        send(2);
        assertThat(movedTo(from(1), pull(9, LITE))).isEqualTo(8);
        assertThat(movedTo(from(2), pull(9, LITE))).isEqualTo(3);

        world.world.runFor(61 * MINUTE);
        assertThat(movedTo(from(2), pull(9, LITE))).isEqualTo(TRUSTED);
        assertThat(state().keyValues(RecentForks.VALIDATED)).isEmpty();
    }

    @Test
    void a_host_that_still_commits_stale_offsets_stays_under_validation() throws IOException {
        forkAtThree();
        pullFor(10, from(1));
        commitOneWay(from(1), 6);
        pullFor(10, from(1));

        register();
        assertThat(commit(queue(), 6)).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void a_new_consumer_may_start_at_an_offset_that_it_looked_up() throws IOException {
        forkAtThree();
        var fresh = from(1);
        var byTime = from(2);
        var seeking = from(3);
        ask(fresh, RequestCode.GET_MAX_OFFSET, queue());
        ask(byTime, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, queue().add("timestamp", Long.MAX_VALUE));
        ask(seeking, RequestCode.GET_MIN_OFFSET, queue());
        ask(seeking, RequestCode.GET_MAX_OFFSET, queue());

        assertThat(movedTo(fresh, pull(6, LITE))).isEqualTo(3);
        assertThat(movedTo(fresh, pull(8, LITE))).isEqualTo(TRUSTED);
        assertThat(movedTo(byTime, pull(8, LITE))).isEqualTo(TRUSTED);
        assertThat(movedTo(seeking, pull(8, LITE))).isEqualTo(3);
    }

    @Test
    void tools_and_clients_that_verify_their_offsets_are_not_corrected() throws IOException {
        forkAtThree();

        assertThat(movedTo(from(1), pull(6, LITE).add("consumerGroup", Names.TOOLS_GROUP)))
                .isEqualTo(TRUSTED);
        assertThat(movedTo(from(1), pull(6, LITE).add(PullSysFlag.OFFSET_VERIFIED, true)))
                .isEqualTo(TRUSTED);
        register();
        assertThat(commit(queue().add(PullSysFlag.OFFSET_VERIFIED, true), 6)).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void a_rebuilt_cluster_shares_no_offset_with_the_lost_one() throws IOException {
        var node = world.node(0);
        new Rebuild(node.config, node.machine.disk()).write();
        node.restartWith(settings -> settings);
        world.settle();
        send(8);

        assertThat(movedTo(from(1), pull(6, LITE))).isZero();
    }

    @Test
    void a_consumer_beyond_the_end_is_moved_back_although_no_fork_is_known() {
        send(3);
        assertThat(movedTo(from(1), pull(9, LITE))).isZero();

        commit(queue(), 1);
        assertThat(movedTo(from(1), pull(9, PUSH | PullSysFlag.COMMIT_OFFSET))).isOne();
        assertThat(committed()).isOne();
    }

    @Test
    void a_consumers_periodic_commit_beyond_the_end_is_ignored() {
        send(3);
        for (long offset : new long[] {3, 4}) commitOneWay(from(1), offset);

        assertThat(committed()).isEqualTo(3);
    }

    @Test
    void only_the_latest_generations_are_kept() throws IOException {
        for (int count = 0; count < 32; count++) fork();
        forkAtThree();

        assertThat(Lineage.of(state()).entries()).hasSize(32);
        assertThat(movedTo(from(1), pull(6, LITE))).isZero();
    }

    @Test
    void a_send_back_or_a_decision_for_a_lost_message_leaves_the_one_at_its_position_alone() throws IOException {
        fork();
        var back = Fields.builder()
                .add("offset", position(world.send("T", 0, "m", "UNIQ_KEY\1new\2")))
                .add("group", "g")
                .add("delayLevel", -1);
        var rollback = Fields.builder()
                .add("commitLogOffset", position(world.send("T", 0, "m", "UNIQ_KEY\1new\2TRAN_MSG\1true\2PGROUP\1p\2")))
                .add("producerGroup", "p")
                .add("tranStateTableOffset", 0)
                .add("commitOrRollback", MessageSysFlag.TRANSACTION_ROLLBACK);

        assertNeedsId(RequestCode.CONSUMER_SEND_MSG_BACK, back.build(), "originMsgId");
        assertNeedsId(RequestCode.END_TRANSACTION, rollback.build(), "msgId");
    }

    private void assertNeedsId(int code, Fields fields, String name) {
        assertThat(ask(from(1), code, Fields.builder().addAll(fields).add(name, "lost"))
                        .remark())
                .contains("another message");
        assertThat(ask(from(1), code, Fields.builder().addAll(fields).add(name, "new"))
                        .code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    private static long position(Frame sent) {
        return MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")))
                .physicalOffset();
    }

    /// The leader dies with six messages, of which its followers have three.
    private void loseTailInAsync() {
        world = with(ConsumerWorld.of(ReplicationMode.ASYNC, 3));
        send(3);
        world.world.runFor(SECOND);
        for (int number = 1; number < 3; number++) world.node(number).kill();
        send(3);
        world.node(0).kill();
        for (int number = 1; number < 3; number++) world.node(number).start();
        world.world.runFor(10 * SECOND);
    }

    @Test
    void after_a_promotion_every_node_corrects_what_was_pulled_or_committed_beyond_the_fork() {
        loseTailInAsync();
        for (int number = 1; number < 3; number++)
            world.ask(
                    world.node(number),
                    from(1),
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    queue().add("commitOffset", 6).build());
        promote(1);
        send(5);

        assertThat(committed()).isEqualTo(3);
        for (int number = 1; number < 3; number++)
            assertThat(movedTo(world.node(number), from(1), pull(6, PUSH))).isEqualTo(3);

        world.node(1).kill();
        world.world.runFor(10 * SECOND);
        assertThat(movedTo(world.node(2), from(1), pull(6, PUSH)))
                .as("without a leader")
                .isEqualTo(3);
    }

    @Test
    void a_commit_that_waits_for_the_disk_does_not_undo_a_later_rewind() {
        loseTailInAsync();
        world.node(1).restartWith(settings -> settings.with(new IndexConfig(2, 1 << 20)));
        world.world.runFor(10 * SECOND);
        promote(1);
        send(5);
        register();
        var cache = world.node(1).machine.disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        var line = from(1);
        for (long offset : new long[] {3, 0}) {
            var fields = queue().add("commitOffset", offset).build();
            world.post(world.leader(), line, RequestCode.UPDATE_CONSUMER_OFFSET, fields);
        }
        world.settle();
        assertThat(cache.loadCount()).isPositive();
        assertThat(committed()).isZero();
    }

    @Test
    void a_promotion_begins_a_generation_if_the_last_leader_responds_with_a_new_disk() {
        loseTailInAsync();
        world.node(0).replaceDisk();
        world.world.runFor(10 * SECOND);
        promote(1);
        send(5);

        assertThat(movedTo(from(1), pull(6, LITE))).isEqualTo(3);
    }

    @Test
    void without_a_leader_a_consumer_that_was_moved_is_served_at_the_offset_that_it_queries() {
        loseTailInAsync();
        promote(1);
        commit(queue(), 3);
        send(5);
        world.world.runFor(2 * SECOND);
        world.node(1).kill();
        world.world.runFor(10 * SECOND);
        var follower = world.node(2);
        var first = from(1);
        movedTo(follower, first, pull(3, PUSH));
        commitOneWay(follower, first, 4);

        var second = from(2);
        commitOneWay(follower, second, movedTo(follower, second, pull(6, PUSH)));
        var queried = world.ask(follower, second, RequestCode.QUERY_CONSUMER_OFFSET, queue().build());

        assertThat(movedTo(follower, second, pull(number(queried, "offset"), PUSH)))
                .isEqualTo(TRUSTED);
    }

    @Test
    void a_tool_sets_the_offset_of_a_stopped_group_but_a_client_that_has_pulled_does_not() throws IOException {
        forkAtThree();
        var moved = from(2);
        var served = from(3);
        movedTo(moved, pull(6, LITE));
        fetch(served, 3, 4);
        for (var line : List.of(moved, served))
            assertThat(ask(line, RequestCode.UPDATE_CONSUMER_OFFSET, queue().add("commitOffset", 6))
                            .code())
                    .isEqualTo(ResponseCode.SYSTEM_ERROR);
        commit(queue().add(ProgressForwarder.IF_FURTHER, true), 6);
        assertThat(state().offset("g", new QueueKey("T", 0))).isEmpty();

        assertThat(commit(queue(), 7)).isEqualTo(ResponseCode.SUCCESS);
        assertThat(committed()).isEqualTo(7);
    }

    @Test
    void a_mirror_of_an_earlier_version_reads_and_commits_after_a_failover() {
        loseTailInAsync();
        promote(1);
        send(5);
        var group = Names.MIRROR_GROUP_PREFIX + "m";

        assertThat(movedTo(from(1), pull(6, PUSH).add("consumerGroup", group))).isEqualTo(TRUSTED);
        assertThat(commit(queue().add("consumerGroup", group), 7)).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void a_reset_during_validation_holds_in_both_directions() throws IOException {
        forkAtThree();
        var lite = from(1);
        for (long target : new long[] {7, 1}) {
            reset(target);
            commitOneWay(lite, 6);
            assertThat(movedTo(lite, pull(6, LITE))).isEqualTo(target);
            fetch(lite, target, 8);
            commitOneWay(lite, 6);
            assertThat(committed()).isEqualTo(target);
            commitOneWay(lite, target + 1);
            assertThat(committed()).isEqualTo(target + 1);
        }
    }

    @Test
    void a_pending_reset_outlasts_a_fork_and_a_rebalance() throws IOException {
        send(3);
        reset(1);
        fork();
        send(5);
        assertRebalanceResumesAt(1);
        assertThat(state().pendingReset("g", new QueueKey("T", 0))).isEmpty();
    }

    @Test
    void a_fetch_by_the_next_owner_of_a_queue_does_not_validate_the_previous_owners_offset() throws IOException {
        commit(queue(), 3);
        forkAtThree();
        assertRebalanceResumesAt(3);
    }

    private void assertRebalanceResumesAt(long start) {
        var previous = from(1);
        var next = from(1);
        assertThat(movedTo(previous, pull(6, LITE))).isEqualTo(start);
        assertThat(number(ask(next, RequestCode.QUERY_CONSUMER_OFFSET, queue()), "offset"))
                .isEqualTo(start);
        fetch(next, start, 7);
        world.world.runFor(40 * SECOND);
        fetch(next, 7, 8);
        commitOneWay(previous, 6);
        assertThat(committed()).isEqualTo(start);
        commitOneWay(next, start + 1);
        commitOneWay(previous, 6);
        assertThat(committed()).isEqualTo(start + 1);
    }

    @Test
    void a_generation_begins_although_the_promoted_node_crashes_in_any_disk_call() {
        for (int call = 0; ; call++) {
            loseTailInAsync();
            var machine = world.node(1).machine;
            machine.disk().faults().crashAtCall(call, world.node(1)::cutPower);
            promote(1);
            if (machine.isUp()) {
                assertThat(call).isGreaterThan(4);
                return;
            }
            machine.disk().faults().clear();
            world.node(0).start();
            world.node(1).start();
            promote(2);
            long end = number(ask(from(2), RequestCode.GET_MAX_OFFSET, queue()), "offset");
            send(5);

            assertThat(movedTo(from(1), pull(6, LITE)))
                    .as("call %d", call)
                    .isIn(end == 6 ? List.of(TRUSTED, 3L) : List.of(3L));
        }
    }

    @Test
    void a_generation_is_logged_once_although_its_first_leader_dies_at_once() throws IOException {
        world = with(ConsumerWorld.of(ReplicationMode.RAFT, 3));
        var nodes = List.of(world.node(0), world.node(1), world.node(2));
        for (var node : nodes) {
            new Rebuild(node.config, node.machine.disk()).write();
            node.kill();
        }
        nodes.forEach(ConsumerWorld.Node::start);
        world.world.runUntil(() -> nodes.stream().anyMatch(ConsumerWorld.Node::leads), MINUTE);
        world.leader().cutPower();
        world.world.runFor(10 * SECOND);
        send(8);

        assertThat(Lineage.of(state()).entries()).hasSize(1);
        assertThat(movedTo(from(1), pull(6, LITE))).isZero();
    }

    @Test
    void a_stalled_consumer_never_commits_the_old_offset_that_it_has_fetched_past() throws IOException {
        commit(queue(), 3);
        forkAtThree();
        var lite = from(1);
        fetch(lite, movedTo(lite, pull(7, LITE)), 8);
        for (int minute = 0; minute < 20; minute++) {
            commitOneWay(lite, 6);
            pullFor(0, lite);
        }
        assertThat(committed()).isEqualTo(3);

        commitOneWay(lite, 5);
        commitOneWay(lite, 6);
        assertThat(committed()).isEqualTo(6);
    }

    @Test
    void a_planned_promotion_begins_no_generation() {
        world = with(ConsumerWorld.of(ReplicationMode.ASYNC, 3));
        send(3);
        promote(1);

        assertThat(world.node(1).leads()).isTrue();
        assertThat(Lineage.of(state()).entries()).isEmpty();
    }
}
