// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.SessionConnection;
import io.trijet.dispatch.client.SessionConnection.Reply;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DirectConsumption;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.RunningInfo;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.RequestGuard;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Translates pushes for a version 5 client of this node. Such a client takes commands instead of requests, and cannot
/// report its status, which comes from its registration. Owned by the first shard's lane.
public record SessionPushes(ShardContext context, SubscriptionGroups groups) {
    /// Delivers a push to a RocketMQ 5 client, and passes the response to `then`; see `ClientRelay.send`.
    void send(SessionConnection session, Client client, PushToClient call, Consumer<Response> then) {
        var push = call.push();
        switch (push.code()) {
            case RequestCode.CHECK_TRANSACTION_STATE -> {
                session.check(Objects.requireNonNull(push.fields().get("bname")), messageOf(push));
                then.accept(Response.ok());
            }
            case RequestCode.GET_CONSUMER_RUNNING_INFO -> runningInfo(session, client, call, then);
            case RequestCode.CONSUME_MESSAGE_DIRECTLY -> consume(session, messageOf(push), then);
            default ->
                then.accept(Response.reject(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "this request is not relayed to version 5 clients"));
        }
    }

    private static StoredMessage messageOf(Push push) {
        return MessageCodec.decode(HeapBytes.copyOf(push.body()), 0);
    }

    private void runningInfo(SessionConnection session, Client client, PushToClient call, Consumer<Response> then) {
        var registration = Objects.requireNonNull(client.memberships().get(call.group()));
        boolean isOrdered = groups.config(call.group()).orderly();
        Function<Optional<String>, JsonBody> info =
                stacks -> new RunningInfo(registration, client.version(), isOrdered, session.startedMillis(), stacks);

        if (Boolean.parseBoolean(call.push().fields().get("jstackEnable")))
            session.threadStacks(answer(
                    then,
                    reply -> info.apply(reply instanceof Reply.Done(var text) ? Optional.of(text) : Optional.empty())));
        else then.accept(encode(info.apply(Optional.empty())));
    }

    private Response encode(JsonBody body) {
        return new BoundedResponses(context).encode(body.toJson(), "give the consumer shorter filters");
    }

    private void consume(SessionConnection session, StoredMessage message, Consumer<Response> then) {
        var clock = context.clock();
        long begunNanos = clock.nanos();
        session.consume(
                message,
                answer(
                        then,
                        reply -> new DirectConsumption(
                                reply instanceof Reply.Done,
                                TimeUnit.NANOSECONDS.toMillis(clock.nanos() - begunNanos))));
    }

    private Consumer<Reply> answer(Consumer<Response> then, Function<Reply, JsonBody> body) {
        return reply -> context.lane().post(() -> {
            boolean isDone = RequestGuard.outsideShards(context.lane()).run("a client's response", () -> {
                if (reply instanceof Reply.Rejected(int code, var why)) then.accept(Response.reject(code, why));
                else then.accept(encode(body.apply(reply)));
            });
            if (!isDone) then.accept(RequestGuard.FAILED);
        });
    }
}
