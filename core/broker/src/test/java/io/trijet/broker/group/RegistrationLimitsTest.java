// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RegistrationLimitsTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node leader = world.leader();
    private final ConsumerWorld.Node follower = world.node(world.node(0).leads() ? 1 : 0);
    private final Leadership leadership = leadership();
    private final ClientLine line = world.connect();

    @AfterEach
    void there_was_no_election() {
        assertThat(leadership()).isEqualTo(leadership);
    }

    private Leadership leadership() {
        return leader.broker().view().shards().getFirst().replication().leadership();
    }

    private static MemoryBudget memory(ConsumerWorld.Node node) {
        return node.broker().parts().environment().memory();
    }

    private long usedBytes(ConsumerWorld.Node node) {
        world.settle();
        return memory(node).usedBytes(MemoryShare.CLIENTS);
    }

    private SharedMemberships copied() {
        world.settle();
        return follower.broker().parts().clients().memberships();
    }

    private Frame register(ClientLine from, int groupCount, int topicCount, long version) {
        var wanted = IntStream.range(0, topicCount)
                .mapToObj(i -> Subscription.ofTags("T" + i, "*", version))
                .toList();
        return register(from, groupCount, wanted);
    }

    private Frame register(ClientLine from, int groupCount, List<Subscription> wanted) {
        var groups = IntStream.range(0, groupCount)
                .mapToObj(i -> new ConsumerRegistration(
                        "g" + i,
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.BROADCASTING,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        wanted))
                .toList();
        var heartbeat = new Heartbeat(from.remote().toString(), List.of(), groups, 0, false);
        return world.ask(leader, from, RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
    }

    private static void assertBusy(Frame response, String why) {
        assertThat(response.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(response.remark()).contains(why);
    }

    @Test
    @Tag("limit:max-groups-per-client")
    void a_client_with_one_group_too_many_is_busy_and_keeps_its_registration() {
        assertThat(register(line, 256, 1, 1).code()).isZero();
        assertBusy(register(line, 257, 1, 1), "max-groups-per-client is 256");
        assertThat(copied().groups()).hasSize(256);
        assertThat(register(line, 1, 1, 1).code()).isZero();
        assertThat(copied().groups()).hasSize(1);
    }

    @Test
    @Tag("limit:max-subscriptions-per-group")
    void a_client_with_one_subscription_too_many_is_busy_and_keeps_its_registration() {
        assertThat(register(line, 1, 1024, 1).code()).isZero();
        assertBusy(register(line, 1, 1025, 1), "max-subscriptions-per-group is 1024");
        assertThat(copied().subscriptions("g0")).hasSize(1024);
        assertThat(register(line, 1, 1, 1).code()).isZero();
        assertThat(copied().subscriptions("g0")).hasSize(1);
    }

    @Test
    void equal_registrations_share_their_memory_on_every_node_until_the_last_has_ended() {
        register(line, 2, 100, 1);
        long one = usedBytes(leader);
        var second = world.connect();
        register(second, 2, 100, 1);
        assertThat(usedBytes(leader)).isStrictlyBetween(one, one + 1000).isEqualTo(usedBytes(follower));
        second.hangUp();
        assertThat(usedBytes(follower)).isEqualTo(one);
        line.hangUp();
        // A broadcasting group's subscriptions outlast its members by a heartbeat interval.
        world.world.runFor(36 * ConsumerWorld.SECOND);
        assertThat(usedBytes(leader)).isZero();
        assertThat(usedBytes(follower)).isZero();
    }

    @Test
    void at_the_budget_clients_renew_change_and_end_their_registrations_but_add_nothing() {
        register(line, 2, 1, 1);
        var others = memory(leader).open(MemoryHolder.SESSIONS);
        others.set(memory(leader).limitBytes(MemoryShare.CLIENTS));
        assertBusy(register(world.connect(), 1, 1, 1), "memory budget for clients");
        assertBusy(register(line, 2, 2, 1), "memory budget for clients");
        assertThat(register(line, 2, 1, 1).code()).isZero();
        assertThat(register(line, 2, 1, 2).code()).isZero();
        for (var group : List.of("g0", "g1"))
            world.ask(
                    leader,
                    line,
                    RequestCode.UNREGISTER_CLIENT,
                    Fields.of("clientID", line.remote().toString(), "consumerGroup", group));
        assertThat(usedBytes(leader)).isEqualTo(others.heldBytes());
    }

    @Test
    void a_client_that_cannot_add_a_subscription_keeps_and_updates_those_that_it_has() {
        register(line, 1, 1, 1);
        var others = memory(leader).open(MemoryHolder.SESSIONS);
        others.set(memory(leader).limitBytes(MemoryShare.CLIENTS));

        for (int version = 2; version <= 6; version++) {
            world.world.runFor(30 * ConsumerWorld.SECOND);
            assertBusy(register(line, 2, 2, version), "memory budget for clients");
        }

        assertThat(copied().groups()).containsExactly("g0");
        assertThat(copied().subscriptions("g0").values()).containsExactly(Subscription.ofTags("T0", "*", 6));
        others.set(0);
        assertThat(register(line, 2, 2, 6).code()).isZero();
    }

    @Test
    void a_client_whose_enlarged_filter_does_not_fit_expires_and_returns_once_it_fits() {
        register(line, 1, 1, 1);
        var others = memory(leader).open(MemoryHolder.SESSIONS);
        others.set(memory(leader).limitBytes(MemoryShare.CLIENTS));
        var enlarged = List.of(Subscription.ofTags("T0", "a||b", 2));

        for (int i = 0; i < 5; i++) {
            world.world.runFor(30 * ConsumerWorld.SECOND);
            assertBusy(register(line, 1, enlarged), "memory budget for clients");
        }

        assertThat(copied().groups()).isEmpty();
        others.set(0);
        assertThat(register(line, 1, enlarged).code()).isZero();
        assertThat(copied().groups()).containsExactly("g0");
    }

    private Fields replyFields() {
        var to = PropertyNames.REPLY_TO_CLIENT + "\u0001" + line.remote() + "\u0002";
        return Fields.of(
                "a",
                "p",
                "b",
                "trijet_REPLY_TOPIC",
                "c",
                "TBW102",
                "d",
                "1",
                "e",
                "0",
                "f",
                "0",
                "g",
                "1",
                "h",
                "0",
                "i",
                to);
    }

    @Test
    void replies_with_large_headers_wait_within_the_budget_and_outside_the_window() {
        register(line, 1, 1, 1);
        var producers = memory(leader).open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory(leader).limitBytes(MemoryShare.REQUESTS));
        var large = Fields.builder()
                .addAll(replyFields())
                .add("unknown", "x".repeat(60_000))
                .build();
        var replier = world.connect();
        var replies = Stream.generate(() -> world.post(leader, replier, RequestCode.SEND_REPLY_MESSAGE_V2, large))
                .limit(100)
                .toList();
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(replies)
                .filteredOn(reply -> replier.answer(reply).isEmpty())
                .hasSizeBetween(1, (4 << 20) / 120_000 + 1);
        assertBusy(replier.answer(replies.getLast()).orElseThrow(), "memory budget for requests");
        assertThat(replier.windowBytes()).isZero();
        world.world.runFor(3 * ConsumerWorld.SECOND);
        assertThat(memory(leader).usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
    }

    @Test
    void replies_that_their_requester_does_not_confirm_wait_within_the_budget() {
        register(line, 1, 1, 1);
        var producers = memory(leader).open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory(leader).limitBytes(MemoryShare.REQUESTS));
        var fields = replyFields();
        var body = ConsumerWorld.bytes("x".repeat(1 << 20));
        var replier = world.connect();
        world.post(leader, replier, RequestCode.SEND_REPLY_MESSAGE_V2, fields, body);
        assertBusy(world.ask(leader, replier, RequestCode.SEND_REPLY_MESSAGE_V2, fields, body), "requests to clients");
        world.world.runFor(4 * ConsumerWorld.SECOND);
        assertThat(memory(leader).usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
    }

    @Test
    @Tag("long")
    void a_node_with_a_smaller_heap_copies_what_fits_and_the_rest_once_it_has_room() {
        var lines = Stream.generate(world::connect).limit(50).toList();
        for (int i = 0; i < lines.size(); i++) register(lines.get(i), 1, 1024, i);
        follower.kill();
        follower.machine.heap(32 << 20);
        follower.start();
        assertThat(usedBytes(follower)).isBetween(7L << 20, 9L << 20);
        assertThat(follower.count(BrokerMetric.CLIENTS_NOT_TOLD)).isPositive();
        lines.subList(0, 30).forEach(ClientLine::hangUp);
        assertThat(Objects.requireNonNull(copied().of("g0")).ids()).hasSize(20);
        assertThat(usedBytes(follower)).isEqualTo(usedBytes(leader));
    }
}
