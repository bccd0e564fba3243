// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.tools.wire.AnsweringBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An old name server with which all broker names register anew before each request, one after the other: so whatever
/// somebody else has told it of their topics holds for a moment only.
final class OrderedMoveTest {
    private static final String OLD = "broker-a";
    private static final List<String> OURS = List.of("trijet-a", "trijet-b");

    private final NameServerValues values = new NameServerValues();
    private final SortedMap<String, Integer> registered = new TreeMap<>(Map.of(OLD, 6, "trijet-a", 0, "trijet-b", 0));
    /// What producers were told, one after the other.
    private final List<String> reported = new ArrayList<>();
    /// The read queues in each write here. An operator raises them from 4 to 9 after the move has listed the topic.
    private final List<String> writtenReadQueues = new ArrayList<>();

    private int there = Permission.READ_WRITE;
    private int here;
    /// Producers were sent here while sends were refused.
    private boolean wasRefusing;

    private synchronized Response answerOfOld(Frame request) {
        register();
        var answer = reply(request);
        note();
        return answer;
    }

    private void register() {
        for (var broker : List.copyOf(registered.keySet())) {
            registered.put(broker, broker.equals(OLD) ? there : here);
            note();
        }
    }

    private Response reply(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                Response.ok(NameList.topics(List.of()).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG -> topic(there);
            case RequestCode.GET_BROKER_CONFIG -> Response.ok();
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(List.of(), new DataVersion(0, 0, 0)).encode());
            case RequestCode.GET_ROUTEINFO_BY_TOPIC ->
                Response.ok(new TopicRoute(List.of(), queues(), values.reported("T")).encode());
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> {
                there = Integer.parseInt(NameServerValues.field(request, "perm"));
                yield Response.ok();
            }
            default -> values.answer(request);
        };
    }

    private synchronized Response answerOfOwn(Frame request) {
        register();
        if (request.code() == RequestCode.GET_TOPIC_CONFIG)
            return Response.ok(TopicConfig.of("T", 9, here).withWriteQueues(4).encode());
        if (request.code() != RequestCode.UPDATE_AND_CREATE_TOPIC) return topic(here);
        here = Integer.parseInt(NameServerValues.field(request, "perm"));
        writtenReadQueues.add(NameServerValues.field(request, "readQueueNums"));
        return Response.ok();
    }

    private static Response topic(int permission) {
        var topic = TopicConfig.of("T", 4, permission);
        return Response.ok(new TopicConfigs(List.of(topic), new DataVersion(1, 0, 1)).encode());
    }

    private List<QueueCounts> queues() {
        return registered.entrySet().stream()
                .map(broker -> new QueueCounts(broker.getKey(), 4, 4, broker.getValue(), 0))
                .toList();
    }

    private void note() {
        var writable = queues().stream()
                .filter(broker -> Permission.isWritable(broker.permission()))
                .map(broker -> broker.brokerName() + ":" + broker.writeQueues())
                .collect(Collectors.joining(";"));
        var now = values.reported("T").orElse(writable);
        if (reported.isEmpty() || !reported.getLast().equals(now)) reported.add(now);
        wasRefusing |= now.startsWith("trijet") && !Permission.isWritable(here);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void producers_change_from_all_old_queues_to_all_new_ones_at_once(boolean pauses) throws Exception {
        try (var old = new AnsweringBroker(this::answerOfOld);
                var own = new AnsweringBroker(this::answerOfOwn)) {
            var reader = new InventoryReader(cluster(old), Set.copyOf(OURS));
            new OrderedMove(reader, cluster(own), "T", Duration.ofSeconds(1), _ -> {}).run(Set.of(), pauses);
        }
        assertThat(reported).containsExactly("broker-a:4", "trijet-a:4;trijet-b:4");
        assertThat(wasRefusing).isEqualTo(pauses);
        assertThat(writtenReadQueues).containsOnly("9");
        assertThat(here).isEqualTo(Permission.READ_WRITE);
        assertThat(there).isEqualTo(Permission.READ);
        assertThat(values.isOn()).isFalse();
        assertThat(values.isEmpty()).isTrue();
    }

    @Test
    void a_broker_is_not_closed_before_the_move_although_another_old_one_has_the_topic() throws Exception {
        registered.put("broker-b", Permission.READ_WRITE);
        try (var old = new AnsweringBroker(this::reply)) {
            var reader = new InventoryReader(cluster(old), Set.copyOf(OURS));
            assertThatThrownBy(() -> new BrokerGate(cluster(old), OLD).close(reader, Set.of()))
                    .hasMessageContaining("keys would move to other queues: T");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Permission.READ, Permission.READ_WRITE})
    void undoing_a_rollback_opens_only_topics_that_are_writable_on_an_old_broker(int permission) throws Exception {
        there = permission;
        here = Permission.READ;
        try (var old = new AnsweringBroker(this::answerOfOld);
                var own = new AnsweringBroker(this::answerOfOwn)) {
            var reader = new InventoryReader(cluster(old), Set.copyOf(OURS));
            new TakeoverRollback(reader, cluster(own), Duration.ZERO).undo();
        }
        assertThat(here).isEqualTo(permission);
    }

    private static RemoteCluster cluster(AnsweringBroker server) {
        return new RemoteCluster(List.of(Address.parse(server.address())), CallerIdentity.ANONYMOUS);
    }
}
