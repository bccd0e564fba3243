// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OffsetQueryRetriesTest {
    private static final Address BROKER = Address.parse("10.0.0.1:10911");

    private final TreeMap<Long, CompletableFuture<Void>> timers = new TreeMap<>();
    private final List<Long> requestNanos = new ArrayList<>();
    private long nowNanos;

    private final MirrorTimer timer = new MirrorTimer() {
        @Override
        public CompletableFuture<Void> after(long nanos) {
            return timers.computeIfAbsent(nowNanos + nanos, _ -> new CompletableFuture<>());
        }

        @Override
        public long nanos() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return nowNanos / 1_000_000;
        }
    };

    /// Sends `count` requests at once to a broker that serves `limit` at any instant. Returns the response codes.
    private List<Integer> ask(int request, int count, int limit) {
        MirrorLink broker = (_, _) -> {
            requestNanos.add(nowNanos);
            int code = Collections.frequency(requestNanos, nowNanos) > limit
                    ? ResponseCode.SYSTEM_BUSY
                    : ResponseCode.SUCCESS;
            return CompletableFuture.completedFuture(
                    new Frame(HeaderEncoding.JSON, code, Language.JAVA, 0, 0, 0, null, Fields.NONE, Response.NO_BODY));
        };
        var link = OffsetQueryRetries.around(new MirrorSite(List.of(BROKER), broker), timer)
                .link();
        var call = new MirrorLink.Call(request, Fields.NONE, Response.NO_BODY, SiteCalls.TIMEOUT_NANOS);
        var responses =
                Stream.generate(() -> link.send(BROKER, call)).limit(count).toList();
        while (!timers.isEmpty()) {
            var next = timers.pollFirstEntry();
            nowNanos = next.getKey();
            next.getValue().complete(null);
        }
        return responses.stream().map(response -> response.resultNow().code()).toList();
    }

    @Test
    void queries_that_exceed_the_limit_only_together_all_succeed() {
        assertThat(ask(RequestCode.GET_CONSUME_STATS, 40, 1)).containsOnly(ResponseCode.SUCCESS);
        assertThat(ask(RequestCode.GET_MIN_OFFSET, 40, 1)).containsOnly(ResponseCode.SUCCESS);
        assertThat(ask(RequestCode.GET_MAX_OFFSET, 40, 1)).containsOnly(ResponseCode.SUCCESS);
    }

    @Test
    void a_broker_that_stays_busy_is_reported() {
        assertThat(ask(RequestCode.QUERY_CONSUMER_OFFSET, 1, 0)).containsExactly(ResponseCode.SYSTEM_BUSY);
        assertThat(requestNanos).hasSize(5);
    }

    @Test
    void sends_are_not_repeated() {
        assertThat(ask(RequestCode.SEND_MESSAGE_V2, 2, 1))
                .containsExactly(ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY);
    }
}
