// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.SharedCatalog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Confirms that a deleted topic or group has not been created again on this shard. Owned by the shard's lane.
///
/// This node's catalog must first reach the first shard's read index, because an earlier leader of this shard may have
/// accepted messages under a newer catalog.
public record AbsenceCheck(ShardContext context, SharedCatalog catalog, FeatureLevel level, RequestRouter router) {
    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    /// Waits until this node's metadata is up to date and shows that the topic or group does not exist. Runs `then`
    /// immediately after that check, so that no other task can intervene. Rejects the request on timeout.
    void confirm(Predicate<Catalog> isAbsent, Exchange exchange, Runnable then) {
        // Version 0.1.0 has no read index, so only this node's catalog can be checked.
        if (level.rejection("read indexes").isPresent()) {
            await(0, isAbsent, exchange, then);
            return;
        }
        router.send(
                0,
                RequestCode.READ_INDEX,
                Fields.NONE,
                context.config().own().broker(),
                context.lane(),
                exchange.resumingWith(answer -> answer.flatMap(AbsenceCheck::position)
                        .ifPresentOrElse(end -> await(end, isAbsent, exchange, then), () -> reject(exchange))));
    }

    private static Optional<Long> position(Frame response) {
        if (response.code() != ResponseCode.SUCCESS
                || "false".equals(response.fields().get("termSafe"))) return Optional.empty();
        return Optional.ofNullable(response.fields().get("position")).map(Long::valueOf);
    }

    private void await(long end, Predicate<Catalog> isAbsent, Exchange exchange, Runnable then) {
        long deadline = context.clock().nanos() + context.config().limits().get(Limit.REQUEST_BUDGET) / 2;
        poll(
                () -> catalog.hasReached(end)
                        && isAbsent.test(catalog.published().of(context.name())),
                deadline,
                exchange,
                then);
    }

    private void poll(BooleanSupplier isConfirmed, long deadline, Exchange exchange, Runnable then) {
        if (isConfirmed.getAsBoolean()) then.run();
        else if (context.clock().nanos() >= deadline) reject(exchange);
        else context.after(POLL_NANOS, exchange.resuming(() -> poll(isConfirmed, deadline, exchange, then)));
    }

    private void reject(Exchange exchange) {
        exchange.reject(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "messages and offsets remain on " + context.name()
                        + ": repeat the deletion, unless the topic or group has been created again");
    }
}
