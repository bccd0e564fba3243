// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Repeats offset queries that a broker rejects as busy, at staggered times.
///
/// A round of `ProgressCopier` sends many at once, and fails if one does. If they exceed the broker's limit together,
/// repeating the whole round would fail again.
final class OffsetQueryRetries implements MirrorLink {
    private static final Set<Integer> QUERIES = Set.of(
            RequestCode.GET_CONSUME_STATS,
            RequestCode.QUERY_CONSUMER_OFFSET,
            RequestCode.GET_ACCOUNTS,
            RequestCode.GET_MIN_OFFSET,
            RequestCode.GET_MAX_OFFSET,
            RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
    private static final int MAX_ATTEMPTS = 5;
    private static final long STAGGER_NANOS = Duration.ofMillis(20).toNanos();

    private final MirrorLink link;
    private final MirrorTimer timer;
    private int waitingCount;

    private OffsetQueryRetries(MirrorLink link, MirrorTimer timer) {
        this.link = link;
        this.timer = timer;
    }

    static MirrorSite around(MirrorSite site, MirrorTimer timer) {
        return new MirrorSite(site.nameServers(), new OffsetQueryRetries(site.link(), timer));
    }

    @Override
    public CompletableFuture<Frame> send(Address to, Call call) {
        return QUERIES.contains(call.code()) ? attempt(1, to, call) : link.send(to, call);
    }

    private CompletableFuture<Frame> attempt(int number, Address to, Call call) {
        return link.send(to, call).thenCompose(response -> {
            if (response.code() != ResponseCode.SYSTEM_BUSY || number == MAX_ATTEMPTS)
                return CompletableFuture.completedFuture(response);
            waitingCount++;
            return timer.after(waitingCount * STAGGER_NANOS).thenCompose(_ -> {
                waitingCount--;
                return attempt(number + 1, to, call);
            });
        });
    }
}
