// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import java.util.function.Consumer;

/// Reads one queue of one member from start to end over the network. Skips messages that retention deletes
/// meanwhile.
final class QueueReader {
    private static final int MAX_TRIES = 20;
    private static final long TIMEOUT_NANOS = 3_000 * RunPlan.MILLI;
    private static final long RETRY_NANOS = 200 * RunPlan.MILLI;

    private final SimulatedClient caller;
    private final SimulatedMember member;
    private final QueueId queue;
    private final ReplicaContents contents;
    private final Consumer<String> whenDone;
    private long next;
    private int tries;

    /// Creates a reader. `whenDone` receives an empty string on success, or the reason why the queue could not be
    /// read.
    QueueReader(
            SimulatedClient caller,
            SimulatedMember member,
            QueueId queue,
            ReplicaContents contents,
            Consumer<String> whenDone) {
        this.caller = caller;
        this.member = member;
        this.queue = queue;
        this.contents = contents;
        this.whenDone = whenDone;
    }

    void start() {
        var ofQueue = SimulatedConsumer.queueFields(Names.TOOLS_GROUP, queue);
        int sysFlag = PullSysFlag.SUBSCRIPTION | PullSysFlag.LITE_PULL;
        int count = caller.cluster().sizes().raised(caller.self(), Limit.MAX_PULL_MESSAGES);
        var fields = SimulatedConsumer.pull(ofQueue, next, count, sysFlag, 0);
        caller.request(
                member,
                new SimulatedClient.RequestSpec(RequestCode.PULL_MESSAGE, fields, Response.NO_BODY, TIMEOUT_NANOS),
                reply -> {
                    if (reply instanceof SimulatedClient.Reply.Answered(var frame)) answered(frame);
                    else retry("no answer");
                });
    }

    private void answered(Frame frame) {
        switch (frame.code()) {
            case ResponseCode.SUCCESS -> {
                for (var message : MessageBodies.messages(frame.body())) contents.add(queue, message);
                contents.addBytes(queue, frame.body().byteSize());
                advance(frame);
            }
            case ResponseCode.PULL_RETRY_IMMEDIATELY -> advance(frame);
            case ResponseCode.PULL_OFFSET_MOVED, ResponseCode.PULL_NOT_FOUND -> {
                // A follower returns the queue's start offset, but not the next offset to pull.
                long begin = SimulatedConsumer.number(frame, "minOffset");
                if (begin > next) beginAt(begin);
                else if (next < SimulatedConsumer.number(frame, "maxOffset")) retry("offset " + next + " is damaged");
                else whenDone.accept("");
            }
            // Readers of other queues use up the limit while they wait for the archive. The caller has a
            // deadline.
            case ResponseCode.POLLING_FULL -> caller.cluster().world().after(RETRY_NANOS, this::start);
            default -> retry("code " + frame.code() + " " + frame.remark());
        }
    }

    private void beginAt(long begin) {
        contents.forget(queue);
        next = begin;
        start();
    }

    private void advance(Frame frame) {
        next = SimulatedConsumer.number(frame, "nextBeginOffset");
        start();
    }

    private void retry(String why) {
        if (++tries == MAX_TRIES)
            whenDone.accept("queue " + queue + " cannot be read from " + member.id() + ": " + why);
        else caller.cluster().world().after(RETRY_NANOS, this::start);
    }
}
