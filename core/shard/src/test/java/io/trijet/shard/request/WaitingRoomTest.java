// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.BatchAck;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.leader.ShardLeadership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What happens to a request while its handler waits.
final class WaitingRoomTest {
    private final ShardFixture shard;
    private final WaitingRoom room;
    private final List<Result> results = new ArrayList<>();
    private final PendingResult sender = new PendingResult(new Address("127.0.0.1", 1), results::add);

    WaitingRoomTest() throws IOException {
        shard = ShardFixture.single();
        var leadership = new ShardLeadership(shard.context, shard.appender, shard.replication, shard.log, () -> 0);
        room = new WaitingRoom(
                shard.context, leadership, RequestGuard.outsideShards(shard.context.lane()), () -> true, _ -> {});
    }

    /// Passes a request that only the leader serves to a handler that does not respond.
    private Exchange enter() {
        var content = new Request.AcknowledgeBatch(new BatchAck("broker-a", List.of()));
        var submission = new Submission(Optional.empty(), Optional.empty(), sender);
        var entered = new ArrayList<Exchange>();
        shard.on(() -> room.enter(ArrivedRequest.submitted(content, submission, sender, 0), entered::add));
        return entered.getFirst();
    }

    private long usedBytes() {
        return shard.context.memory().usedBytes(MemoryShare.REQUESTS);
    }

    private Charge retain(Exchange exchange, long bytes) {
        var charge = exchange.retainIn(shard.context.account(MemoryHolder.PARTIAL_RESULTS));
        charge.set(bytes);
        return charge;
    }

    @Test
    void a_request_and_what_its_handler_retains_are_charged_until_the_response() {
        var exchange = enter();
        assertThat(usedBytes()).isEqualTo(RequestMemory.headBytes(exchange.request()));
        var charge = retain(exchange, 1000);
        assertThat(usedBytes()).isEqualTo(RequestMemory.headBytes(exchange.request()) + 1000);

        shard.on(() -> exchange.answer(Response.ok()));
        charge.set(2000);

        assertThat(usedBytes()).isZero();
    }

    @Test
    void a_closing_shard_ends_its_requests_and_drops_their_later_responses() {
        var exchanges = List.of(enter(), enter(), enter());
        retain(exchanges.getFirst(), 1000);

        shard.on(shard.context.lane()::close);
        exchanges.getLast().answer(Response.ok());

        assertThat(exchanges).allMatch(Exchange::isAnswered);
        assertThat(results).singleElement().isInstanceOf(Result.Unknown.class);
        assertThat(usedBytes()).isZero();
    }

    @Test
    void a_callback_does_not_continue_a_leaders_request_after_its_term() {
        var exchange = enter();
        var callback = exchange.resuming(() -> exchange.answer(Response.ok()));

        shard.on(shard.appender::close);
        shard.on(callback::run);

        assertThat(results).map(Result::code).containsExactly(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void a_request_that_has_expired_ignores_its_callback() {
        var exchange = enter();
        var callback = exchange.resuming(() -> exchange.answer(Response.ok()));
        shard.on(() -> exchange.expireAfter(1, () -> exchange.reject(ResponseCode.SYSTEM_BUSY, "late")));

        shard.runSeconds(1);
        shard.on(callback::run);

        assertThat(results).map(Result::code).containsExactly(ResponseCode.SYSTEM_BUSY);
    }
}
