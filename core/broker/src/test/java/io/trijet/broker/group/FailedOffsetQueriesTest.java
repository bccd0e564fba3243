// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A consumer is assigned a queue while the leader cannot report its group's offset.
final class FailedOffsetQueriesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int MAX_UNACKNOWLEDGED = 4;
    private static final Fields QUEUE = Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0");

    private final ConsumerWorld world = ConsumerWorld.of(
            ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, MAX_UNACKNOWLEDGED));

    /// The responses that a client takes to mean that its group has no offset.
    enum NoOffset {
        NOT_FOUND,
        ANY_ERROR,
        ANY_ERROR_OR_NONE
    }

    private record Client(Language language, String release, NoOffset noOffset) {}

    @ParameterizedTest
    @CsvSource({"JAVA, 5.0.0, NOT_FOUND", "JAVA, 4.9.8, ANY_ERROR", "CPP, 4.6.0, ANY_ERROR_OR_NONE"})
    void a_busy_leader_does_not_make_a_consumer_skip_its_backlog(Language language, String release, NoOffset noOffset) {
        var client = new Client(language, release, noOffset);
        var nodes = List.of(world.node(0), world.node(1), world.node(2));
        consumeOneOfThree();
        for (var node : nodes) if (!node.leads()) node.machine.disk().fsyncTakes(5 * SECOND, 5 * SECOND);
        for (int i = 0; i < MAX_UNACKNOWLEDGED; i++)
            world.postSend(world.leader(), world.connect(), "T", 0, "slow", "");

        for (var node : nodes) assertThat(start(client, node)).isEmpty();
        assertThat(world.ask(world.leader(), world.connect(), RequestCode.QUERY_CONSUMER_OFFSET, QUEUE)
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);

        for (var node : nodes) node.machine.disk().fsyncTakes(SECOND / 1000, SECOND / 1000);
        world.world.runFor(10 * SECOND);
        for (var node : nodes) assertThat(start(client, node)).contains(1L);
    }

    @Test
    void a_message_that_exceeds_the_pending_bytes_delays_an_offset_query_but_does_not_fail_it() {
        var small = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_BYTES, 1));
        small.createTopic("T", 1);
        small.send("T", 0, "first");
        var commit = Fields.builder().addAll(QUEUE).add("commitOffset", 1).build();
        small.ask(small.leader(), small.connect(), RequestCode.UPDATE_CONSUMER_OFFSET, commit);
        small.world.runFor(SECOND);
        for (int node = 0; node < 3; node++) small.node(node).machine.disk().fsyncTakes(SECOND / 10, SECOND / 10);
        small.postSend(small.leader(), small.connect(), "T", 0, "slow", "");

        var response = small.ask(small.leader(), small.connect(), RequestCode.QUERY_CONSUMER_OFFSET, QUEUE);

        assertThat(response.fields().get("offset")).isEqualTo("1");
    }

    private void consumeOneOfThree() {
        world.createTopic("T", 1);
        for (int i = 0; i < 3; i++) world.send("T", 0, "m" + i);
        var commit = Fields.builder().addAll(QUEUE).add("commitOffset", 1).build();
        world.ask(world.leader(), world.connect(), RequestCode.UPDATE_CONSUMER_OFFSET, commit);
        world.world.runFor(SECOND);
    }

    /// Returns the offset at which a push consumer with default settings starts, or empty if it tries again later.
    private Optional<Long> start(Client client, ConsumerWorld.Node node) {
        var response = ask(client, node, RequestCode.QUERY_CONSUMER_OFFSET);
        boolean isNewGroup = switch (client.noOffset) {
            case NOT_FOUND -> response.isPresent() && response.get().code() == ResponseCode.QUERY_NOT_FOUND;
            case ANY_ERROR -> response.isPresent() && offset(response).isEmpty();
            case ANY_ERROR_OR_NONE -> offset(response).isEmpty();
        };
        if (isNewGroup || offset(response).equals(Optional.of(-1L)))
            return offset(ask(client, node, RequestCode.GET_MAX_OFFSET));
        return offset(response).filter(offset -> offset >= 0);
    }

    private static Optional<Long> offset(Optional<Frame> response) {
        return response.filter(frame -> frame.code() == ResponseCode.SUCCESS)
                .map(frame -> ConsumerWorld.number(frame, "offset"));
    }

    /// Returns the response, or empty if the node closes the connection.
    private Optional<Frame> ask(Client client, ConsumerWorld.Node node, int code) {
        var line = world.connect();
        int version = ClientVersion.number(client.release);
        var frame = new Frame(HeaderEncoding.JSON, code, client.language, version, 1, 0, null, QUEUE, Response.NO_BODY);
        node.lane().post(() -> node.broker().handle(frame, line));
        assertThat(world.world.runUntil(
                        () -> line.answer(1).isPresent()
                                || !line.closedBecause().isEmpty(),
                        SECOND))
                .isTrue();
        return line.answer(1);
    }
}
