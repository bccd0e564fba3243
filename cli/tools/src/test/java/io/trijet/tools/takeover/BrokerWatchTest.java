// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AnsweringBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A broker that is closed at its name server, and opens itself there as a restart does.
final class BrokerWatchTest {
    private static final String BROKER = "broker-a";

    private volatile int permission = Permission.READ;

    private Response answer(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                Response.ok(NameList.topics(List.of()).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG ->
                Response.ok(new TopicConfigs(List.of(TopicConfig.of("T", 4, 6)), new DataVersion(1, 0, 1)).encode());
            case RequestCode.GET_CONSUME_STATS -> Response.ok(new ConsumeStats(new TreeMap<>(), 0).encode());
            case RequestCode.GET_MAX_OFFSET -> Response.ok(Fields.of("offset", "0"));
            case RequestCode.GET_BROKER_RUNTIME_INFO -> Response.ok(new KvTable(Map.of()).encode());
            case RequestCode.GET_BROKER_CONFIG -> Response.ok();
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(List.of(), new DataVersion(0, 0, 0)).encode());
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> {
                var queues = new QueueCounts(BROKER, 4, 4, permission, 0);
                yield Response.ok(new TopicRoute(List.of(), List.of(queues), Optional.empty()).encode());
            }
            case RequestCode.WIPE_WRITE_PERM_OF_BROKER -> {
                permission = Permission.READ;
                yield Response.ok();
            }
            default -> Response.reject(ResponseCode.SYSTEM_ERROR, "not known here");
        };
    }

    private static Remainder next(BlockingQueue<Remainder> looks) throws InterruptedException {
        var next = looks.poll(1, TimeUnit.MINUTES);
        if (next == null) throw new AssertionError("it does not look any more");
        return next;
    }

    /// Its clients ask for routes each second, so the second look would have been the last.
    @Test
    @Tag("long")
    void a_broker_that_opens_itself_with_a_later_registration_is_closed_again() throws Exception {
        try (var server = new AnsweringBroker(this::answer)) {
            var cluster = new RemoteCluster(List.of(Address.parse(server.address())), CallerIdentity.ANONYMOUS);
            var gate = new BrokerGate(cluster, BROKER);
            var watch = new BrokerWatch(
                    gate, new InventoryReader(cluster, Set.of()), false, Set.of(), Duration.ofSeconds(1));
            BlockingQueue<Remainder> looks = new LinkedBlockingQueue<>();
            BlockingQueue<Failure> troubles = new LinkedBlockingQueue<>();
            var watching = Thread.ofVirtual().start(() -> {
                try {
                    watch.untilEmpty(false, looks::add, troubles::add);
                } catch (Failure e) {
                    troubles.add(e);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            });

            assertThat(next(looks).openTopics()).isEmpty();
            assertThat(next(looks).openTopics()).isEmpty();
            permission = Permission.READ_WRITE;
            assertThat(next(looks).openTopics()).containsExactly("T");
            assertThat(next(looks).openTopics()).isEmpty();

            watching.interrupt();
            watching.join();
            assertThat(troubles).isEmpty();
        }
    }

    @Test
    void a_broker_that_opened_itself_before_the_watch_is_closed_only_if_an_operator_had_closed_it() throws Exception {
        permission = Permission.READ_WRITE;
        try (var server = new AnsweringBroker(this::answer)) {
            var cluster = new RemoteCluster(List.of(Address.parse(server.address())), CallerIdentity.ANONYMOUS);
            var watch = new BrokerWatch(
                    new BrokerGate(cluster, BROKER),
                    new InventoryReader(cluster, Set.of()),
                    false,
                    Set.of(),
                    Duration.ofSeconds(1));

            assertThatThrownBy(() -> watch.untilEmpty(false, _ -> {}, _ -> {}))
                    .hasMessageContaining("is open to producers");
            assertThat(permission).isEqualTo(Permission.READ_WRITE);

            assertThatThrownBy(() ->
                            watch.untilEmpty(true, _ -> Thread.currentThread().interrupt(), _ -> {}))
                    .isInstanceOf(InterruptedException.class);
            assertThat(permission).isEqualTo(Permission.READ);
        }
    }
}
