// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.DirectConsumption;
import io.trijet.protocol.body.JsonBody;
import io.trijet.protocol.body.RunningInfo;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.shard.ShardContext;
import io.trijet.shard.client.ClientRegistry;
import io.trijet.shard.client.SessionConnection;
import io.trijet.shard.client.SessionConnection.Reply;
import io.trijet.shard.request.Exchange;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Answers tools' requests for a version 5 consumer. Such a client takes commands instead of requests, and cannot
/// report its status, which comes from its registration. Owned by the first shard's lane.
public record SessionQueries(ShardContext context, ClientRegistry registry, SubscriptionGroups groups) {
    void runningInfo(SessionConnection session, AdminRequest.ConsumerRunningInfo request, Exchange exchange) {
        var client = Objects.requireNonNull(registry.client(session));
        var registration = Objects.requireNonNull(client.memberships().get(request.group()));
        boolean isOrdered = groups.config(request.group()).orderly();
        Function<Optional<String>, JsonBody> info =
                stacks -> new RunningInfo(registration, client.version(), isOrdered, session.startedMillis(), stacks);
        if (request.wantsStacks())
            session.threadStacks(answer(
                    exchange,
                    reply -> info.apply(reply instanceof Reply.Done(var text) ? Optional.of(text) : Optional.empty())));
        else exchange.answer(Response.ok(info.apply(Optional.empty()).encode()));
    }

    void consume(SessionConnection session, MemorySegment message, Exchange exchange) {
        var clock = context.clock();
        long begunNanos = clock.nanos();
        session.consume(
                MessageCodec.decode(message, 0),
                answer(
                        exchange,
                        reply -> new DirectConsumption(
                                reply instanceof Reply.Done,
                                TimeUnit.NANOSECONDS.toMillis(clock.nanos() - begunNanos))));
    }

    private Consumer<Reply> answer(Exchange exchange, Function<Reply, JsonBody> body) {
        return reply -> context.lane()
                .post(() -> exchange.guard(() -> {
                    if (reply instanceof Reply.Rejected(int code, var why)) exchange.reject(code, why);
                    else exchange.answer(Response.ok(body.apply(reply).encode()));
                }));
    }
}
