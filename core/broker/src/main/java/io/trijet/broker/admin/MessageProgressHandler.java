// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.body.MessageProgress.Stage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.UnacknowledgedMessages;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TimerKey;
import java.io.IOException;

/// Reports a consumer group's progress with one stored message, for traces and for previews of resets. Owned by the
/// shard's lane; read-only.
public record MessageProgressHandler(
        StateMachine machine, ConsumeQueues queues, Timers timers, PendingTransactions transactions, RetryWaits waits)
        implements Feature {
    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                ConsoleRequest.DescribeMessageProgress.class,
                (request, exchange) -> exchange.steps()
                        .read(() -> of(request), found -> exchange.answer(Response.ok(found.encode()))));
    }

    private MessageProgress of(ConsoleRequest.DescribeMessageProgress request) throws IOException {
        var queue = new QueueKey(request.topic(), request.queueId());
        if (request.topic().equals(Names.HALF_TOPIC) || queue.equals(HalfMessages.VERDICTS))
            return waitingIf(transactions.undecided(request.position()) != null);
        if (WaitingMessage.isTopic(request.topic()))
            return waitingIf(timers.index().isPending(new TimerKey(request.dueMillis(), request.position())));
        return inQueue(request.group(), queue, request.queueOffset());
    }

    private static MessageProgress waitingIf(boolean isWaiting) {
        return MessageProgress.of(isWaiting ? Stage.WAITING : Stage.PASSED);
    }

    private MessageProgress inQueue(String group, QueueKey queue, long queueOffset) {
        long first = queues.minOffset(queue);
        long next = Math.max(first, machine.offset(group, queue).orElse(0));
        var popped = new UnacknowledgedMessages(machine.state(), group, queue);
        long poppedAhead = popped.countBetween(first, queueOffset);
        if (queueOffset >= next) return new MessageProgress(Stage.UNREAD, queueOffset - next, poppedAhead, 0);
        var delivery = popped.deliveryOf(queueOffset);
        if (delivery.isEmpty()) return new MessageProgress(Stage.PASSED, 0, poppedAhead, 0);
        var stage = waits.isInProgress(group, delivery.get()) ? Stage.IN_FLIGHT : Stage.WAITING;
        return new MessageProgress(stage, 0, poppedAhead, delivery.get().attempt());
    }
}
