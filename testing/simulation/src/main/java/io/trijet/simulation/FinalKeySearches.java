// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import io.trijet.simulation.checker.Violation;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Checks the key indexes at the end of a run: a replica that serves a message must also find it by its key.
final class FinalKeySearches {
    private static final int SEARCHES_PER_QUEUE = 4;
    private static final long TIMEOUT_NANOS = 3 * RunPlan.SECOND;

    private final SimulatedClient caller;
    private final Consumer<Violation> violated;
    private final RandomGenerator chance;
    private int pendingCount;

    FinalKeySearches(SimulatedClient caller, Consumer<Violation> violated) {
        this.caller = caller;
        this.violated = violated;
        chance = caller.cluster().world().random("key searches");
    }

    /// Searches for some of the messages that were pulled from the member.
    void start(SimulatedMember member, ReplicaContents pulled) {
        pulled.messages().forEach((queue, messages) -> {
            for (int i = 0; i < Math.min(SEARCHES_PER_QUEUE, messages.size()); i++)
                search(member, queue, messages.get(chance.nextInt(messages.size())));
        });
    }

    boolean areDone() {
        return pendingCount == 0;
    }

    private void search(SimulatedMember member, QueueId queue, ClientCall.Message message) {
        var fields = Fields.builder()
                .add("bname", queue.broker())
                .add("topic", queue.topic())
                .add("key", message.id())
                .add("maxNum", 64)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE);
        ask(member, RequestCode.QUERY_MESSAGE, fields.build(), response -> {
            // An error, such as a busy node or a slow archive, makes no claim about the message.
            boolean isResult =
                    response.code() == ResponseCode.SUCCESS || response.code() == ResponseCode.QUERY_NOT_FOUND;
            if (contains(response, message)) caller.cluster().situations().met(Situation.FOUND_BY_KEY);
            else if (isResult) checkDeleted(member, queue, message);
        });
    }

    /// Checks that a message that was not found by its key has been deleted by retention since it was pulled.
    private void checkDeleted(SimulatedMember member, QueueId queue, ClientCall.Message message) {
        var ofQueue = SimulatedConsumer.queueFields(Names.TOOLS_GROUP, queue);
        var fields = SimulatedConsumer.pull(ofQueue, message.queueOffset(), 1, PullSysFlag.SUBSCRIPTION, 0);
        ask(member, RequestCode.PULL_MESSAGE, fields, response -> {
            if (contains(response, message))
                violated.accept(new Violation(
                        "a message is found by its key", member.id() + " does not find " + message + " of " + queue));
        });
    }

    private static boolean contains(Frame response, ClientCall.Message message) {
        return response.code() == ResponseCode.SUCCESS
                && MessageBodies.messages(response.body()).contains(message);
    }

    private void ask(SimulatedMember member, int code, Fields fields, Consumer<Frame> whenAnswered) {
        pendingCount++;
        caller.request(
                member, new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS), reply -> {
                    pendingCount--;
                    if (reply instanceof SimulatedClient.Reply.Answered(var frame)) whenAnswered.accept(frame);
                });
    }
}
