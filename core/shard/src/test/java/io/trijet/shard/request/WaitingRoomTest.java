// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Command;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.InvalidRequestException;
import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.leader.ShardLeadership;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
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
        return enter(ArrivedRequest.submitted(content, submission, sender, 0));
    }

    private Exchange enter(ArrivedRequest request) {
        var entered = new ArrayList<Exchange>();
        shard.on(() -> room.enter(request, entered::add));
        return entered.getFirst();
    }

    /// Returns a remoting client's request about one queue.
    private static ArrivedRequest requestOf(Language language, int code, ClientEnd client)
            throws InvalidRequestException {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 1)
                .add("sysFlag", 0)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subVersion", 0)
                .build();
        int version = ClientVersion.number("4.9.8");
        var frame = new Frame(HeaderEncoding.JSON, code, language, version, 1, 0, null, fields, Response.NO_BODY);
        var format = new ReplyFormat(HeaderEncoding.JSON, language, version, 1, false);
        var command = Command.of(code).orElseThrow();
        return new ArrivedRequest(command, command.read(frame), fields, Response.NO_BODY, format, client, 0, null);
    }

    /// Records what a remoting client notices.
    private static final class ClientEnd implements Connection {
        final List<String> events = new ArrayList<>();

        @Override
        public Address remote() {
            return new Address("127.0.0.1", 2);
        }

        @Override
        public void push(MemorySegment response) {
            events.add("response");
        }

        @Override
        public void close(String why) {
            events.add("close");
        }

        @Override
        public void onClosed(Lane lane, Runnable whenClosed) {}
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
    void an_old_client_gets_no_error_for_an_offset_query_that_outlasts_its_term() throws InvalidRequestException {
        var client = new ClientEnd();
        var exchange = enter(requestOf(Language.JAVA, RequestCode.QUERY_CONSUMER_OFFSET, client));
        var callback = exchange.resuming(() -> exchange.answer(Response.ok()));

        shard.on(shard.appender::close);
        shard.on(callback::run);

        assertThat(client.events).containsExactly("close");
    }

    @Test
    void a_client_that_overlooks_a_close_gets_a_response_to_its_pull_before_it() throws InvalidRequestException {
        var client = new ClientEnd();
        enter(requestOf(Language.GO, RequestCode.PULL_MESSAGE, client));
        enter(requestOf(Language.GO, RequestCode.QUERY_CONSUMER_OFFSET, client));

        shard.on(() -> room.cutOffAll("the indexes move back"));

        assertThat(client.events).containsExactly("response", "close");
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
