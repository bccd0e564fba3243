// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.AgingCluster.A;
import static io.trijet.broker.AgingCluster.B;
import static io.trijet.broker.AgingCluster.NEW;
import static io.trijet.broker.AgingCluster.offset;
import static io.trijet.broker.AgingCluster.queue;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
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
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// A group's start is stored when it first subscribes, and nothing that happens later moves it.
final class StoredStartsTest {
    private static final String GROUP = "pulls";
    /// The end of each of two queues after one `overflow`.
    private static final long END = 20;

    private AgingCluster aging = new AgingCluster(FeatureLevel.STARTS, UnaryOperator.identity());

    private TestClient connect() {
        return new TestClient(aging.cluster, aging.cluster.node(0));
    }

    private static Frame ask(TestClient client, String broker, int code, Fields.Builder fields) {
        return client.ask(code, fields.add("bname", broker).build());
    }

    private static Frame query(TestClient client, String broker, int queueId) {
        return ask(client, broker, RequestCode.QUERY_CONSUMER_OFFSET, queue(GROUP, queueId));
    }

    /// Returns where a client with the default policy starts.
    private long startAtEnd(String broker, int queueId) {
        var client = subscribe(ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        var known = query(client, broker, queueId);
        boolean asks = known.code() == ResponseCode.QUERY_NOT_FOUND;
        long start = offset(asks ? ask(client, broker, RequestCode.GET_MAX_OFFSET, queue("", queueId)) : known);
        client.hangUp();
        return start;
    }

    /// Returns the response to a tool, which starts no group.
    private Frame stored(String broker, int queueId) {
        return aging.ask(
                broker, RequestCode.QUERY_CONSUMER_OFFSET, queue(GROUP, queueId).add("setZeroIfNotFound", false));
    }

    private void send(String broker, int queueId) {
        var fields = Fields.builder().addAll(TestClient.sendFields("T", queueId, MessageProperties.NONE));
        var sent = connect()
                .ask(RequestCode.SEND_MESSAGE_V2, fields.add("n", broker).build(), TestClient.bytes("new"));
        assertThat(sent.code()).isZero();
    }

    private TestClient subscribe(ConsumeType type, ConsumeFrom from) {
        return register(GROUP, type, from, List.of(Subscription.ofTags("T", Subscription.ALL, 1)));
    }

    private TestClient register(String group, ConsumeType type, ConsumeFrom from, List<Subscription> subscriptions) {
        var consumer = new ConsumerRegistration(group, type, MessageModel.CLUSTERING, from, subscriptions);
        var client = connect();
        var heartbeat = new Heartbeat("c", List.of(), List.of(consumer), 0, false);
        assertThat(client.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode())
                        .code())
                .isZero();
        aging.cluster.pass(Duration.ofMillis(10));
        return client;
    }

    private void age() {
        aging.overflow(A, 0, 1);
        aging.overflow(B, 0, 1);
    }

    private void pass(int seconds) {
        aging.cluster.pass(Duration.ofSeconds(seconds));
    }

    private void cutPower() {
        for (var node : aging.cluster.nodes) node.cutPower();
        aging.cluster.start();
        pass(5);
    }

    @Test
    void a_start_in_one_queue_holds_for_all_queues_of_all_broker_names() {
        age();
        assertThat(startAtEnd(A, 0)).isEqualTo(END);
        pass(1);
        for (var broker : List.of(A, B)) for (int id = 0; id < 2; id++) send(broker, id);
        cutPower();

        for (var broker : List.of(A, B))
            for (int id = 0; id < 2; id++)
                assertThat(offset(aging.query(broker, id))).isEqualTo(END);
    }

    @Test
    void a_group_starts_although_fewer_requests_may_be_forwarded_than_there_are_broker_names() {
        var limits = BrokerLimits.defaults().with(Limit.MAX_FORWARDED, 1);
        aging = new AgingCluster(FeatureLevel.STARTS, settings -> settings.with(limits));
        aging.addBrokerName();
        aging.setQueues(AgingCluster.NEW, 2);
        age();

        assertThat(startAtEnd(A, 0)).isEqualTo(END);
    }

    @Test
    void a_client_that_stops_before_it_shows_its_policy_starts_where_the_queue_ended_then() {
        age();
        assertThat(aging.query(B, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        send(A, 1);
        cutPower();

        assertThat(startAtEnd(A, 1)).isEqualTo(END);
        assertThat(offset(aging.ask(A, RequestCode.GET_MAX_OFFSET, queue("", 1))))
                .isEqualTo(END + 1);
    }

    @Test
    void no_client_is_answered_before_the_start_is_on_disk() {
        age();
        long resumeNanos = aging.cluster.world.nanos() + Duration.ofMillis(500).toNanos();
        for (var node : aging.cluster.nodes) node.machine.disk().faults().stallUntil(resumeNanos);

        assertThat(aging.query(B, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(aging.cluster.world.nanos()).isGreaterThanOrEqualTo(resumeNanos);
    }

    @Test
    void the_start_becomes_the_offsets_on_broker_names_that_no_consumer_has_asked() {
        age();
        startAtEnd(A, 0);
        aging.addBrokerName();

        assertThat(offset(stored(B, 1))).isEqualTo(END);
        assertThat(offset(stored(NEW, 1))).isZero();
    }

    @Test
    void a_push_consumer_starts_its_group_even_if_it_gets_no_queue() {
        age();
        subscribe(ConsumeType.CONSUME_PASSIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        pass(6);
        send(B, 1);

        assertThat(startAtEnd(B, 1)).isEqualTo(END);
    }

    @Test
    void a_pull_consumer_that_keeps_its_own_offsets_gets_none() {
        send(A, 0);
        subscribe(ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        pass(20);

        assertThat(stored(A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_client_that_starts_at_the_oldest_message_does_so_in_every_queue_whatever_it_registers() {
        age();
        var client = subscribe(ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        assertThat(query(client, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        // A seek asks for both ends.
        ask(client, A, RequestCode.GET_MIN_OFFSET, queue("", 0));
        ask(client, A, RequestCode.GET_MAX_OFFSET, queue("", 0));
        aging.commit(A, 0, aging.oldest(A, 0));
        pass(7);

        assertThat(offset(aging.query(B, 1))).isEqualTo(aging.oldest(B, 1));
    }

    @Test
    void a_request_for_the_end_decides_for_no_group_if_the_client_was_asked_for_two() {
        age();
        register("other", ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET, List.of());
        var client = subscribe(ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        ask(client, A, RequestCode.QUERY_CONSUMER_OFFSET, queue("other", 0));
        query(client, A, 0);
        ask(client, A, RequestCode.GET_MAX_OFFSET, queue("", 0));
        pass(1);

        assertThat(aging.query(A, 1).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_request_for_the_end_does_not_overrule_a_group_that_registers_the_first_offset() {
        age();
        var client = subscribe(ConsumeType.CONSUME_PASSIVELY, ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
        assertThat(query(client, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        // A broadcasting consumer of the same client starts, which asks for no group's offset.
        ask(client, A, RequestCode.GET_MAX_OFFSET, queue("", 0));
        pass(2);

        assertThat(aging.query(B, 1).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    /// It may ask for the end only as the bound of a loop, or fall back to the oldest message as Flink does.
    @Test
    void a_consumer_that_assigns_its_queues_chooses_in_each_and_skips_nothing_at_the_end() {
        age();
        var client = register(GROUP, ConsumeType.CONSUME_ACTIVELY, ConsumeFrom.CONSUME_FROM_LAST_OFFSET, List.of());
        assertThat(query(client, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        ask(client, A, RequestCode.GET_MAX_OFFSET, queue("", 0));
        aging.commit(A, 0, END);
        send(B, 1);
        pass(10);

        assertThat(query(client, B, 1).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(offset(ask(client, B, RequestCode.GET_MAX_OFFSET, queue("", 1))))
                .isEqualTo(END);
    }

    @Test
    void a_tool_gets_the_current_end_and_leaves_no_offsets() {
        var tool = connect();
        assertThat(offset(query(tool, A, 0))).isZero();
        age();
        assertThat(query(tool, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        send(A, 0);

        assertThat(offset(ask(tool, A, RequestCode.GET_MAX_OFFSET, queue("", 0))))
                .isEqualTo(END + 1);
        pass(10);
        assertThat(stored(A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void a_time_is_honoured_on_a_young_topic_and_in_every_queue() {
        for (var broker : List.of(A, B)) send(broker, 0);
        pass(2);
        long millis = aging.cluster.node(0).machine.environment().clock().wallMillis();
        pass(2);
        for (var broker : List.of(A, B)) send(broker, 0);
        var client = subscribe(ConsumeType.CONSUME_PASSIVELY, ConsumeFrom.CONSUME_FROM_TIMESTAMP);

        assertThat(query(client, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        var search = queue("", 0).add("timestamp", millis);
        assertThat(offset(ask(client, A, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, search)))
                .isEqualTo(1);
        pass(1);
        cutPower();
        assertThat(offset(aging.query(B, 0))).isEqualTo(1);
    }

    /// Sends an old and a new message to each broker name, and returns a search for a time between them.
    private Fields searchBetweenTwoMessages() {
        for (var broker : List.of(A, B)) send(broker, 0);
        pass(2);
        long millis = aging.cluster.node(0).machine.environment().clock().wallMillis();
        pass(2);
        for (var broker : List.of(A, B)) send(broker, 0);
        pass(1);
        return queue("", 0).add("timestamp", millis).add("bname", A).build();
    }

    /// Asks the first broker name like a client that starts at a time.
    private void lookUpStart(TestClient client, Fields search) {
        assertThat(query(client, A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(offset(client.ask(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, search)))
                .isEqualTo(1);
        pass(1);
    }

    @Test
    void a_time_is_honoured_in_a_queue_that_is_not_in_the_page_cache() {
        var search = searchBetweenTwoMessages();
        var client = subscribe(ConsumeType.CONSUME_PASSIVELY, ConsumeFrom.CONSUME_FROM_TIMESTAMP);
        assertThat(aging.cluster.node(1).leads(1)).isTrue();
        var cache = aging.cluster.node(1).machine.disk().pageCache();
        cache.coldReadTakes(Duration.ofMillis(1).toNanos());
        cache.evictAll();

        lookUpStart(client, search);

        assertThat(cache.loadCount()).isPositive();
        assertThat(offset(stored(B, 0))).isEqualTo(1);
    }

    @Test
    void a_start_by_time_is_stored_only_once_every_broker_name_can_read_its_queues() {
        var search = searchBetweenTwoMessages();
        var client = subscribe(ConsumeType.CONSUME_PASSIVELY, ConsumeFrom.CONSUME_FROM_TIMESTAMP);
        assertThat(aging.cluster.node(1).leads(1)).isTrue();
        aging.cluster.node(1).machine.disk().faults().failReads(file -> file.contains("group-1/"), 1);

        lookUpStart(client, search);
        for (var broker : List.of(A, B)) assertThat(stored(broker, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);

        lookUpStart(client, search);
        assertThat(offset(stored(B, 0))).isEqualTo(1);
    }

    @Test
    void the_default_policy_reads_a_queue_that_was_whole_when_the_group_started() {
        aging.overflow(A, 0, 1);
        send(B, 0);
        assertThat(startAtEnd(A, 0)).isEqualTo(END);
        aging.overflow(B, 0, 1);

        assertThat(startAtEnd(B, 0)).isZero();
    }

    @Test
    void a_pop_on_one_broker_name_starts_the_group_on_the_others() {
        age();
        assertThat(aging.pop(A).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        send(B, 1);

        assertThat(aging.firstPopped(B)).isEqualTo(END);
    }

    @Test
    void a_group_that_an_earlier_version_has_started_skips_nothing() {
        aging = new AgingCluster(FeatureLevel.STARTS - 1, UnaryOperator.identity());
        age();
        assertThat(aging.query(A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        aging.commit(A, 0, END);
        aging.cluster.node(0).broker().finishUpgrade(_ -> {});
        pass(2);

        assertThat(offset(aging.query(A, 0))).isEqualTo(END);
        assertThat(offset(aging.query(A, 1))).isEqualTo(aging.oldest(A, 1));
        assertThat(offset(aging.query(B, 0))).isEqualTo(aging.oldest(B, 0));
    }

    @Test
    void a_group_that_is_deleted_with_its_offsets_starts_anew() {
        age();
        startAtEnd(A, 0);
        pass(2);
        send(B, 0);
        for (var broker : List.of(B, A)) {
            var fields = Fields.builder().add("groupName", GROUP).add("cleanOffset", true);
            assertThat(aging.ask(broker, RequestCode.DELETE_SUBSCRIPTIONGROUP, fields)
                            .code())
                    .isZero();
        }
        pass(10);

        assertThat(startAtEnd(B, 0)).isEqualTo(END + 1);
    }

    @Test
    void the_first_commit_in_a_queue_survives_a_power_failure_right_after_its_response() {
        var commit = queue(GROUP, 0).add("commitOffset", 0);
        assertThat(aging.ask(B, RequestCode.UPDATE_CONSUMER_OFFSET, commit).code())
                .isZero();
        cutPower();

        assertThat(offset(stored(B, 0))).isZero();
    }
}
