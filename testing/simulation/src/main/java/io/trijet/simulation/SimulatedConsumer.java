// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.QueueId;
import java.util.Optional;
import java.util.function.Consumer;

/// A consumer application that reads one queue for a group. It pulls, commits its offset, periodically queries the
/// queue's end, and sometimes restarts from the committed offset. It also reads from followers, as official clients do
/// when the broker suggests it.
final class SimulatedConsumer extends SimulatedApplication {
    private static final long HOLD_MILLIS = 1_000;
    private static final long TIMEOUT_NANOS = 4_000 * RunPlan.MILLI;
    private static final long AFTER_FAILURE_NANOS = 200 * RunPlan.MILLI;
    /// Poll interval for routes in the official client.
    private static final long ROUTE_NANOS = 30 * RunPlan.SECOND;

    private final ClientHistory history;
    private final String group;
    private final QueueId queue;
    private long nextOffset;
    private long routedNanos;
    private long answeredPullNanos;
    /// The offset that the broker last reported for the group. A group without a committed offset is given the end
    /// of a queue that retention has emptied, and later no offset at all. Until a commit is acknowledged, that does
    /// not count as moving backwards.
    private long lastReported;

    private boolean hasCommitted;

    SimulatedConsumer(SimulatedClient caller, String group, QueueId queue, ClientHistory history) {
        super(caller, queue.topic(), "consumer " + caller.self() + " " + group + " " + queue);
        this.group = group;
        this.queue = queue;
        this.history = history;
    }

    QueueId queue() {
        return queue;
    }

    /// Returns the next queue offset to read.
    long nextOffset() {
        return nextOffset;
    }

    /// Queries the group's committed offset, then starts pulling from it.
    @Override
    void next() {
        if (hasEnded()) return;
        var source = offsetSource();
        if (source.isEmpty()) {
            later(this::next);
            return;
        }
        long started = world.nanos();
        var fields = queueFields(group, queue).add("setZeroIfNotFound", "true").build();
        ask(source.get(), RequestCode.QUERY_CONSUMER_OFFSET, fields, reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS)
                beginAt(number(frame, "offset"), source.get(), started);
            else if (reply instanceof SimulatedClient.Reply.Answered(var frame)
                    && frame.code() == ResponseCode.QUERY_NOT_FOUND)
                beginAt(hasCommitted ? 0 : lastReported, source.get(), started);
            else later(this::next);
        });
    }

    private void beginAt(long reported, SimulatedMember source, long started) {
        // A group without a committed offset may be sent to the queue's oldest message, past deleted ones.
        if (reported > nextOffset)
            history.add(new ClientCall.Moved(
                    since(started), name(), source.id().name(), group, queue, nextOffset, reported));
        nextOffset = reported;
        lastReported = reported;
        history.add(
                new ClientCall.OffsetRead(since(started), name(), source.id().name(), group, queue, reported));
        pull();
    }

    private void pull() {
        if (hasEnded()) return;
        var source = source();
        if (source.isEmpty()) {
            later(this::pull);
            return;
        }
        long started = world.nanos();
        ask(source.get(), RequestCode.PULL_MESSAGE, pullFields(), reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame)) pulled(source.get(), started, frame);
            else later(this::pull);
        });
    }

    /// Returns the start time of the last pull that received a response.
    long answeredPullNanos() {
        return answeredPullNanos;
    }

    private void pulled(SimulatedMember source, long started, Frame frame) {
        answeredPullNanos = started;
        switch (frame.code()) {
            case ResponseCode.SUCCESS -> {
                var messages = MessageBodies.messages(frame.body());
                history.add(new ClientCall.Pull(
                        since(started), name(), source.id().name(), group, queue, nextOffset, messages));
                nextOffset = number(frame, "nextBeginOffset");
                if (!isLeader(source)) situations.met(Situation.READ_FROM_REPLICA);
                afterPull();
            }
            case ResponseCode.PULL_NOT_FOUND -> afterPull();
            case ResponseCode.PULL_RETRY_IMMEDIATELY -> {
                nextOffset = number(frame, "nextBeginOffset");
                world.after(RunPlan.MILLI, this::pull);
            }
            case ResponseCode.PULL_OFFSET_MOVED -> {
                long moved = number(frame, "nextBeginOffset");
                if (moved > nextOffset) situations.met(Situation.CONSUMER_MOVED_ON);
                history.add(new ClientCall.Moved(
                        since(started), name(), source.id().name(), group, queue, nextOffset, moved));
                nextOffset = moved;
                world.after(RunPlan.MILLI, this::pull);
            }
            default -> later(this::pull);
        }
    }

    /// Continues after a pull. Sometimes it first refreshes the route, commits, queries the queue's end or restarts
    /// from the committed offset.
    private void afterPull() {
        if (world.nanos() - routedNanos > ROUTE_NANOS) {
            routedNanos = world.nanos();
            router.refresh(this::afterPull);
            return;
        }
        int what = chance.nextInt(24);
        if (what < 4) commit();
        else if (what < 6) queryMaxOffset();
        else if (what == 6) {
            situations.met(Situation.CONSUMER_CAME_BACK);
            next();
        } else world.after(1 + chance.nextLong(5 * RunPlan.MILLI), this::pull);
    }

    private void commit() {
        var leader = router.leader(queue.broker());
        if (leader.isEmpty()) {
            later(this::pull);
            return;
        }
        long started = world.nanos();
        long offset = nextOffset;
        var fields = queueFields(group, queue).add("commitOffset", offset).build();
        ask(leader.get(), RequestCode.UPDATE_CONSUMER_OFFSET, fields, reply -> {
            boolean isAnswered =
                    reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS;
            history.add(new ClientCall.OffsetCommit(
                    since(started), name(), leader.get().id().name(), group, queue, offset, isAnswered));
            hasCommitted |= isAnswered;
            if (isAnswered) pull();
            else later(this::pull);
        });
    }

    private void queryMaxOffset() {
        var leader = router.leader(queue.broker());
        if (leader.isEmpty()) {
            later(this::pull);
            return;
        }
        long started = world.nanos();
        ask(leader.get(), RequestCode.GET_MAX_OFFSET, queueFields(group, queue).build(), reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS)
                history.add(new ClientCall.MaxOffset(
                        since(started), name(), leader.get().id().name(), queue, number(frame, "offset")));
            pull();
        });
    }

    /// Returns the node to query for the committed offset: the leader or, if none is known, a random replica, as in
    /// official clients.
    private Optional<SimulatedMember> offsetSource() {
        var leader = router.leader(queue.broker());
        var replicas = router.replicas(queue.broker());
        if (leader.isPresent() || replicas.isEmpty()) return leader;
        return Optional.of(replicas.get(chance.nextInt(replicas.size())));
    }

    /// Returns the node to pull from: usually the leader if one is known, otherwise a random replica.
    private Optional<SimulatedMember> source() {
        var replicas = router.replicas(queue.broker());
        if (replicas.isEmpty()) return Optional.empty();
        if (router.leader(queue.broker()).isPresent() && chance.nextInt(5) > 0) return router.leader(queue.broker());
        return Optional.of(replicas.get(chance.nextInt(replicas.size())));
    }

    private boolean isLeader(SimulatedMember source) {
        return router.leader(queue.broker()).filter(source::equals).isPresent();
    }

    private void later(Runnable then) {
        world.after(AFTER_FAILURE_NANOS, () -> router.refresh(then));
    }

    private void ask(SimulatedMember member, int code, Fields fields, Consumer<SimulatedClient.Reply> whenDone) {
        caller.request(
                member, new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS), whenDone);
    }

    static Fields.Builder queueFields(String group, QueueId queue) {
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId())
                .add("bname", queue.broker());
    }

    private Fields pullFields() {
        int sysFlag = PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND | PullSysFlag.LITE_PULL;
        int count = 1 + chance.nextInt(32);
        if (count == 32) count = caller.cluster().sizes().raised(caller.self(), Limit.MAX_PULL_MESSAGES);
        return pull(queueFields(group, queue), nextOffset, count, sysFlag, HOLD_MILLIS);
    }

    /// Completes the fields of a pull request that subscribes to all messages.
    static Fields pull(Fields.Builder ofQueue, long from, int maxMessages, int sysFlag, long holdMillis) {
        return ofQueue.add("queueOffset", from)
                .add("maxMsgNums", maxMessages)
                .add("sysFlag", sysFlag)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", holdMillis)
                .add("subscription", "*")
                .add("subVersion", 0)
                .add("expressionType", "TAG")
                .build();
    }

    private ClientCall.Span since(long started) {
        return new ClientCall.Span(started, world.nanos());
    }

    private String name() {
        return caller.self().name();
    }

    static long number(Frame frame, String name) {
        var text = frame.fields().get(name);
        if (text == null) throw new AssertionError("a response with code " + frame.code() + " lacks " + name);
        return Long.parseLong(text);
    }
}
