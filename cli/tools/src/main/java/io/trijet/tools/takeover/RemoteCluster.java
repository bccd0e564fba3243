// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.Requests;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A cluster whose name servers and brokers are called individually, with its own credentials.
///
/// RocketMQ's name servers do not communicate with each other, so every update must be sent to all of them. Each
/// request has the fields `always`.
public record RemoteCluster(List<Address> nameServers, CallerIdentity caller, Fields always) {
    /// A broker waits 10 s for a client that it asks on our behalf.
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    public RemoteCluster {
        nameServers = List.copyOf(nameServers);
    }

    public RemoteCluster(List<Address> nameServers, CallerIdentity caller) {
        this(nameServers, caller, Fields.NONE);
    }

    /// For what is done to all of its broker names.
    ClusterAdmin admin() {
        return new ClusterAdmin(nameServers, caller);
    }

    /// This cluster with only the name servers that currently respond; fails if none does. One that is down serves
    /// no clients, and has lost its updates when it comes back.
    RemoteCluster present() throws Failure {
        var absent = absent();
        if (absent.size() == nameServers.size())
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "no name server is responding: " + nameServers,
                    "are they running, and can this machine reach them?");
        return new RemoteCluster(
                nameServers.stream().filter(server -> !absent.contains(server)).toList(), caller, always);
    }

    /// Registers a topic's queues on several broker names with a name server at once. Version 4 name servers never
    /// respond.
    void register(Address nameServer, String topic, List<QueueCounts> counts) throws Failure {
        var route = new TopicRoute(List.of(), counts, Optional.empty());
        ask(
                nameServer,
                RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                Fields.of("topic", topic),
                Json.writeBytes(route.toJson()));
    }

    /// The topic's queues as a name server reports them; empty if it does not know the topic.
    List<QueueCounts> queues(Address nameServer, String topic) throws Failure {
        return InventoryReader.ifPresent(ResponseCode.TOPIC_NOT_EXIST, () -> route(nameServer, topic))
                .map(TopicRoute::queues)
                .orElse(List.of());
    }

    /// Whether a name server does not know `REGISTER_TOPIC_IN_NAMESRV`. One of ours has neither setting.
    boolean isVersion4(Address nameServer) throws Failure {
        var settings = settings(nameServer, RequestCode.GET_NAMESRV_CONFIG);
        return settings.containsKey(OrderConfiguration.SWITCH) && !settings.containsKey("supportActingMaster");
    }

    /// The name servers that do not answer now.
    public List<Address> absent() throws Failure {
        var absent = new ArrayList<Address>();
        for (var nameServer : nameServers) {
            try {
                info(nameServer);
            } catch (Failure e) {
                if (e.code() != ExitCode.UNREACHABLE) throw e;
                absent.add(nameServer);
            }
        }
        return absent;
    }

    /// The address of id 0 of each broker name that has one, whatever cluster it is of.
    SortedMap<String, Address> leaders() throws Failure {
        return leaders(info().brokers());
    }

    /// The same without brokers of other clusters that only register with it.
    public SortedMap<String, Address> ownLeaders() throws Failure {
        return leaders(info().ownBrokers());
    }

    /// Its own broker names, also those that have no leader now.
    public Set<String> ownBrokerNames() throws Failure {
        return info().ownBrokers().stream().map(BrokerAddresses::brokerName).collect(Collectors.toSet());
    }

    private static SortedMap<String, Address> leaders(List<BrokerAddresses> brokers) {
        var leaders = new TreeMap<String, Address>();
        for (var broker : brokers) {
            var address = broker.addresses().get(0L);
            if (address != null) leaders.put(broker.brokerName(), Address.parse(address));
        }
        return leaders;
    }

    /// As the first name server knows it that answers.
    private ClusterInfo info() throws Failure {
        for (var nameServer : nameServers.subList(0, nameServers.size() - 1)) {
            try {
                return info(nameServer);
            } catch (Failure e) {
                if (e.code() != ExitCode.UNREACHABLE) throw e;
            }
        }
        return info(nameServers.getLast());
    }

    private ClusterInfo info(Address nameServer) throws Failure {
        return ClusterInfo.fromJson(ask(nameServer, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.NONE));
    }

    /// The route as one name server returns it to clients.
    TopicRoute route(Address nameServer, String topic) throws Failure {
        return TopicRoute.fromJson(ask(nameServer, RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", topic)));
    }

    /// The configuration of a broker.
    Map<String, String> settings(Address broker) throws Failure {
        return settings(broker, RequestCode.GET_BROKER_CONFIG);
    }

    /// The same of one of our clusters, whose broker names all have the same.
    Map<String, String> ownSettings() throws Failure {
        return settings(admin().leaders().firstEntry().getValue());
    }

    /// The same of a name server with its own request.
    Map<String, String> settings(Address node, int code) throws Failure {
        var text = new String(
                requests()
                        .success(List.of(node), code, Fields.NONE, Response.NO_BODY)
                        .body()
                        .toArray(ValueLayout.JAVA_BYTE),
                StandardCharsets.UTF_8);
        return text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (_, last) -> last));
    }

    /// The body of a successful answer; an empty object without one.
    JsonValue ask(Address node, int code, Fields fields) throws Failure {
        return requests()
                .json(
                        List.of(node),
                        code,
                        Fields.builder().addAll(always).addAll(fields).build());
    }

    /// The whole of a successful answer.
    Frame answer(Address node, int code, Fields fields) throws Failure {
        return requests()
                .success(
                        List.of(node),
                        code,
                        Fields.builder().addAll(always).addAll(fields).build(),
                        Response.NO_BODY);
    }

    void ask(Address node, int code, Fields fields, MemorySegment body) throws Failure {
        requests().success(List.of(node), code, fields, body);
    }

    /// A busy broker is asked twice: all that is asked here may be done twice.
    private Requests requests() {
        return new Requests(caller, PATIENCE, 2);
    }
}
