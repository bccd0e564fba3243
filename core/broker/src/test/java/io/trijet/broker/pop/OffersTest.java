// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BatchAck;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Offers whose record takes long to commit, and the limits of a confirmation. `T` has one message.
final class OffersTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final PoppingClient client = new PoppingClient(world, "g");

    OffersTest() {
        world.createTopic("T", 1);
        assertThat(client.popBodies("T")).isEmpty();
        world.send("T", 0, "m");
    }

    private int postOffer() {
        return client.post(client.request("T").add("trijetOffer", true));
    }

    private void followersFsyncIn(long nanos) {
        for (int i = 0; i < 3; i++)
            if (!world.node(i).leads()) world.node(i).machine.disk().fsyncTakes(nanos, nanos);
    }

    private int postOfferThatCommitsAfter(long nanos) {
        followersFsyncIn(nanos);
        int offer = postOffer();
        world.world.runFor(100 * MILLI);
        followersFsyncIn(MILLI);
        return offer;
    }

    private List<String> bodies(int pop) {
        return ConsumerWorld.bodies(client.line().answer(pop).orElseThrow());
    }

    @Test
    void the_offer_timeout_starts_when_the_response_is_sent() {
        int offer = postOfferThatCommitsAfter(4 * SECOND);
        world.world.runFor(8 * SECOND);

        assertThat(bodies(offer)).containsExactly("m");
        assertThat(client.popBodies("T")).isEmpty();
        world.world.runFor(2 * SECOND);
        assertThat(client.popBodies("T")).containsExactly("m");
    }

    @Test
    void an_offer_that_another_pop_has_taken_before_it_commits_is_not_delivered() {
        int first = postOfferThatCommitsAfter(6 * SECOND);
        world.world.runFor(5_200 * MILLI);
        int second = postOffer();
        world.world.runFor(2 * SECOND);

        assertThat(bodies(first)).isEmpty();
        assertThat(bodies(second)).containsExactly("m");
    }

    @Test
    void an_offer_is_rejected_without_taking_a_message_below_its_feature_level() {
        var older = ConsumerWorld.atLevel(ReplicationMode.RAFT, 3, FeatureLevel.OFFERS - 1);
        older.send("T", 0, "m");
        var consumer = new PoppingClient(older, "g");

        var response = consumer.pop(consumer.request("T").add("trijetOffer", true));

        assertThat(response.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(response.remark()).contains("offers");
        assertThat(consumer.popBodies("T")).containsExactly("m");
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "1, 1, false", "0, 0, false", "0, 43200000, true", "0, 43200001, false"})
    void a_confirmation_has_limits(int extraMessages, long invisibleMillis, boolean isValid) {
        var messages = new BitSet();
        messages.set(0, Handovers.MAX_CONFIRMED + extraMessages);
        var batch = new BatchAck(ConsumerWorld.SHARD, List.of(new BatchAck.Entry("g", "T", 0, 0, 1, messages)));
        var fields = Fields.of("invisibleTime", Long.toString(invisibleMillis));

        var response = world.ask(world.leader(), client.line(), RequestCode.CONFIRM_OFFERS, fields, batch.encode());

        assertThat(response.code()).isEqualTo(isValid ? ResponseCode.SUCCESS : ResponseCode.INVALID_PARAMETER);
    }
}
