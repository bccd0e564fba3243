// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.broker.log.QueuePage;
import io.trijet.protocol.body.MessageModel;
import io.trijet.storage.index.QueueKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// The console of a node that has no replica of the broker name `b`, and so depends on its leader.
@Tag("long")
final class RemoteShardPagesTest {
    @TempDir
    private Path directory;

    private final ApiCluster cluster = new ApiCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ApiNode node;
    private List<ApiNode> replicas;
    private String firstId;

    /// `b` has two messages. The group `g` has dead-lettered the first, and has not read the second.
    @BeforeEach
    void start() throws Exception {
        cluster.start(directory, 5)
                .post("/v1/voters", "{'nodes':['n0','n1','n2','n3','n4'],'copies':3}")
                .is(200);
        cluster.passSeconds(15);
        replicas = cluster.nodes(each -> each.broker().keptElsewhere("b").isEmpty());
        node = cluster.nodes(each -> !replicas.contains(each)).getFirst();
        var client = node.connect();
        client.createTopic("");
        firstId = client.send("b", "first");
        client.send("b", "second");
        client.createGroup("g", "b", 1);
        client.subscribe("broadcast", "T", MessageModel.BROADCASTING);
        client.deadLetter("g", "b", firstId);
        cluster.passSeconds(5);
    }

    @Test
    void messages_queues_and_lag_are_read_from_the_leader() {
        cluster.eventually(() -> {
            node.get("/v1/console/messages?topic=T").is(200, "first", "second");
            var topic = node.get("/v1/console/topic?name=T");
            topic.has("/consumers", "[{'consumer':'g','lag':1}]");
            topic.has("/queues", "[{'group':'b','queue':0,'minOffset':0,'maxOffset':2}]");
            var group = node.get("/v1/console/consumer?name=g");
            group.has("/lag", "1");
            group.has("/totals/owed", "1");
            group.has("/deadLetters", "1");
        });
    }

    @Test
    void a_trace_shows_the_replicas_and_the_consumer_groups() {
        for (var asked : List.of(replicas.getFirst(), node))
            cluster.eventually(() -> {
                var trace = asked.get("/v1/console/trace?id=" + firstId);
                assertThat(trace.at("/replicas").valueStream().map(JsonNode::asString))
                        .containsExactlyElementsOf(
                                replicas.stream().map(ApiNode::name).toList());
                trace.has("/consumers/0/deadLetter", "true");
                trace.has("/others", "[]");
                trace.has("/missingBrokerNames", "[]");
            });
    }

    @Test
    void without_a_leader_the_messages_and_the_lag_are_unknown_instead_of_empty() throws Exception {
        replicas.subList(0, 2).forEach(ApiNode::kill);
        cluster.passSeconds(10);

        node.get("/v1/console/messages?topic=T").is(504, "no replica of b");
        node.post("/v1/console/reset-preview", "{'consumer':'g','group':'b','to':'end'}")
                .is(503, "leader of b");
        cluster.eventually(() -> {
            var group = node.get("/v1/console/consumer?name=g");
            group.has("/lag", "null");
            group.has("/account", "null");
            group.has("/missing", "['b']");
        });
    }

    @Test
    void traces_and_topic_pages_name_a_broker_name_whose_groups_are_unknown() throws Exception {
        var trace = "/v1/console/trace?id=" + node.connect().send("a", "local");
        replicas.subList(0, 2).forEach(ApiNode::kill);
        cluster.passSeconds(10);

        node.get("/v1/console/topic?name=T").has("/missingBrokerNames", "['b']");
        cluster.eventually(() -> node.get(trace).has("/missingBrokerNames", "['b']"));
    }

    @Test
    void a_dry_run_does_not_redrive_a_dead_letter() throws Exception {
        var ids = new ArrayList<JsonNode>();
        cluster.eventually(
                () -> ids.add(node.get("/v1/console/dead-letters?consumer=g").at("/messages/0/id")));

        node.post("/v1/console/send-again", "{'consumer':'g','sentAgain':0,'dryRun':true,'id':" + ids.getFirst() + "}")
                .is(400, "dryRun");
    }

    @Test
    void a_page_fails_if_the_leader_is_lost_after_it_has_listed_its_queues() throws Exception {
        node.get("/").is(200);
        replicas.forEach(ApiNode::kill);
        var wanted = new QueuePage.Range(new QueueKey("T", 0), new QueuePage.Start.Offset(0), false, 1);

        var page = CompletableFuture.supplyAsync(
                () -> new ClusterQueries(node.queries()).page("b", wanted), Thread::startVirtualThread);

        assertThatThrownBy(() -> cluster.await(page)).hasMessageContaining("the leader is not responding");
    }

    @Test
    void a_trace_uses_the_offsets_until_an_upgrade_is_finished() throws Exception {
        var client = node.connect();
        client.createGroup("late", "b", 0);
        client.createGroup("done", "b", 2);
        var tracer = tracer(firstId, false);

        assertThat(state(tracer, "g")).isEqualTo("dead-lettered");
        assertThat(state(tracer, "late")).isEqualTo("unread");
        assertThat(state(tracer, "done")).isEqualTo("consumed-or-dropped");
    }

    @Test
    void a_trace_does_not_ask_again_after_a_broker_name_has_failed() throws Exception {
        var tracer = tracer(firstId, true);
        replicas.forEach(ApiNode::kill);
        assertThat(state(tracer, "g")).isEqualTo("unknown");

        replicas.forEach(ApiNode::start);
        cluster.passSeconds(15);

        assertThat(state(tracer(firstId, true), "g")).isEqualTo("dead-lettered");
        assertThat(state(tracer, "g")).isEqualTo("unknown");
    }

    @Test
    void a_message_that_becomes_due_during_its_trace_is_not_withdrawn() throws Exception {
        var tracer = tracer(node.connect().send("b", "later", 0, "TIMER_DELAY_SEC:20,"), true);

        cluster.passSeconds(25);

        assertThat(state(tracer, "g")).isEqualTo("unread");
    }

    @Test
    void a_search_for_waiting_copies_does_not_hold_the_producers_properties() throws Exception {
        var properties = new StringBuilder("TIMER_DELAY_SEC:600,KEYS:k,");
        for (int i = 0; i < 4_000; i++) properties.append(i).append(":v,");
        node.connect().send("b", "later", 0, properties.toString());
        cluster.eventually(() ->
                node.get("/v1/console/messages?topic=T&key=k&waiting=true").has("/messages/0/properties/3999", "'v'"));
        var copies = new MessageCopies(
                new ClusterQueries(node.queries()), node.broker().view());

        var found = await(() -> copies.waitingFor("T", "k", _ -> {})).getFirst();

        assertThat(MessageCopies.dueMillis(found)).isPositive();
        assertThat(MessageRow.heapBytes(found)).isLessThan(1_000);
    }

    private DeliveryTracer tracer(String id, boolean isUpgraded) throws Exception {
        node.get("/").is(200);
        var queries = new ClusterQueries(node.queries());
        return await(() -> new DeliveryTracer(
                new AccountLookup(queries, node.queries().requiredView(), isUpgraded),
                MessageRow.of(new MessageTracer(node.queries(), queries).find(id), 1, "b", 0)
                        .message()));
    }

    private String state(DeliveryTracer tracer, String group) throws InterruptedException {
        return await(() -> tracer.in(group)).state();
    }

    private <T> T await(Supplier<T> query) throws InterruptedException {
        return cluster.await(CompletableFuture.supplyAsync(query, Thread::startVirtualThread));
    }
}
