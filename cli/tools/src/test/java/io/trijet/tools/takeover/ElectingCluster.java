// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// A fake RocketMQ cluster with two name servers. The broker name `old` has topic `T` on two replicas, which never
/// synchronize their metadata, and `other` has no topic. Trijet is registered as `broker-a`.
final class ElectingCluster implements AutoCloseable {
    static final String OLD = "old";
    static final String OWN = "broker-a";
    private static final DataVersion VERSION = new DataVersion(1, 0, 1);

    private final List<AnsweringBroker> servers = new ArrayList<>();
    final Replica first = new Replica();
    final Replica second = new Replica();
    final Replica other = new Replica();
    final Replica trijet = new Replica();
    final List<Registry> nameServers = List.of(new Registry(), new Registry());
    volatile String brokerSettings = "enableControllerMode=true";

    ElectingCluster() throws IOException {
        other.hasTopic = false;
        trijet.permission = 0;
        elect(first);
    }

    /// One broker process, with the consumer group `g`.
    final class Replica {
        private final AnsweringBroker server = serve(this::answer);
        volatile boolean hasTopic = true;
        volatile int permission = Permission.READ_WRITE;
        volatile long lag;
        volatile Map<String, String> runtime = Map.of();

        private Replica() throws IOException {}

        Address address() {
            return Address.parse(server.address());
        }

        void kill() throws IOException {
            server.close();
        }

        private Response answer(Frame request) {
            var topic = TopicConfig.of("T", 4, permission);
            return switch (request.code()) {
                case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                    Response.ok(NameList.topics(List.of()).encode());
                case RequestCode.GET_ALL_TOPIC_CONFIG ->
                    Response.ok(new TopicConfigs(hasTopic ? List.of(topic) : List.of(), VERSION).encode());
                case RequestCode.GET_TOPIC_CONFIG -> Response.ok(topic.encode());
                case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                    Response.ok(new GroupConfigs(List.of(GroupConfig.named("g")), VERSION).encode());
                case RequestCode.GET_BROKER_RUNTIME_INFO -> Response.ok(new KvTable(runtime).encode());
                case RequestCode.GET_BROKER_CONFIG -> NameServerValues.text("messageDelayLevel=1s\n" + brokerSettings);
                case RequestCode.GET_MAX_OFFSET -> Response.ok(Fields.of("offset", "0"));
                case RequestCode.GET_CONSUMER_CONNECTION_LIST ->
                    Response.reject(ResponseCode.CONSUMER_NOT_ONLINE, "offline");
                case RequestCode.GET_CONSUME_STATS -> {
                    var queues = Map.of(new MessageQueue("T", OLD, 0), new ConsumeStats.Progress(lag, 0, 0, 0));
                    yield Response.ok(new ConsumeStats(new TreeMap<>(queues), 0).encode());
                }
                case RequestCode.UPDATE_AND_CREATE_TOPIC -> {
                    permission = Integer.parseInt(NameServerValues.field(request, "perm"));
                    if (equals(nameServers.getFirst().replicas.get(0L))) elect(this);
                    yield Response.ok();
                }
                default -> Response.reject(ResponseCode.SYSTEM_ERROR, "not supported");
            };
        }
    }

    /// One name server, with the replicas of `old` by broker id and the permission in its route.
    final class Registry {
        private final AnsweringBroker server = serve(this::answer);
        final NameServerValues values = new NameServerValues();
        volatile Map<Long, Replica> replicas = Map.of();
        volatile int permission;
        /// Whether it omits an `orderTopicConf` with queues that are not writable, as Trijet does.
        volatile boolean checksOrderConf;
        /// Whether it reports none of RocketMQ's settings, as Trijet does.
        volatile boolean isTrijet;
        /// Whether the route has Trijet's queues as read-only, whatever Trijet has registered.
        volatile boolean isOwnClosed;
        /// The number of closures from now on that a registration by Trijet undoes at once.
        final AtomicInteger undoneClosures = new AtomicInteger();
        /// The topics whose closure it has accepted.
        final Set<String> closedTopics = ConcurrentHashMap.newKeySet();
        /// The topics whose closure ends the connection.
        volatile Set<String> failingTopics = Set.of();

        private Registry() throws IOException {
            server.delegateClusterInfo();
        }

        void kill() throws IOException {
            server.close();
        }

        private Response answer(Frame request) {
            return switch (request.code()) {
                case RequestCode.GET_BROKER_CLUSTER_INFO ->
                    Response.ok(new ClusterInfo(List.of(entry(OLD, replicas), entry("other", Map.of(0L, other))))
                            .encode());
                case RequestCode.GET_ROUTEINFO_BY_TOPIC -> {
                    var queues = List.of(
                            new QueueCounts(OLD, 4, 4, permission, 0),
                            new QueueCounts(OWN, 4, 4, isOwnClosed ? Permission.READ : trijet.permission, 0));
                    var order = values.reported("T")
                            .filter(_ -> !checksOrderConf || Permission.isWritable(trijet.permission));
                    yield Response.ok(new TopicRoute(List.of(), queues, order).encode());
                }
                case RequestCode.REGISTER_TOPIC_IN_NAMESRV -> {
                    var topic = NameServerValues.field(request, "topic");
                    if (failingTopics.contains(topic)) throw new IllegalStateException("the connection ends");
                    closedTopics.add(topic);
                    isOwnClosed = undoneClosures.getAndDecrement() <= 0;
                    yield Response.ok();
                }
                case RequestCode.GET_NAMESRV_CONFIG -> isTrijet ? NameServerValues.text("") : values.answer(request);
                case RequestCode.WIPE_WRITE_PERM_OF_BROKER -> {
                    permission = Permission.READ;
                    yield Response.ok();
                }
                default -> values.answer(request);
            };
        }
    }

    private static BrokerAddresses entry(String broker, Map<Long, Replica> replicas) {
        var addresses = new TreeMap<Long, String>();
        replicas.forEach((id, replica) -> addresses.put(id, replica.server.address()));
        return new BrokerAddresses("DefaultCluster", broker, addresses);
    }

    private AnsweringBroker serve(Function<Frame, Response> answers) throws IOException {
        servers.add(new AnsweringBroker(answers));
        return servers.getLast();
    }

    /// Registers the replica as the master, which puts its own permission into the routes.
    void elect(Replica master) {
        register(Map.of(0L, master));
        for (var nameServer : nameServers) nameServer.permission = master.permission;
    }

    void register(Map<Long, Replica> replicas) {
        for (var nameServer : nameServers) nameServer.replicas = replicas;
    }

    InventoryReader reader() {
        var addresses = nameServers.stream()
                .map(one -> Address.parse(one.server.address()))
                .toList();
        return new InventoryReader(new RemoteCluster(addresses, CallerIdentity.ANONYMOUS), Set.of(OWN));
    }

    RemoteCluster own() {
        return new RemoteCluster(List.of(trijet.address()), CallerIdentity.ANONYMOUS);
    }

    @Override
    public void close() throws IOException {
        for (var server : servers) server.close();
    }
}
