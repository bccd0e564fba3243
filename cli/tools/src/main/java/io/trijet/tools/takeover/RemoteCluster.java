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
/// RocketMQ's name servers do not communicate with each other, so every update must be sent to all of them. `always`
/// holds header fields that `ask` and `send` add to each request without a body.
public record RemoteCluster(List<Address> nameServers, CallerIdentity caller, Fields always) {
    /// The request timeout. It exceeds the 10 s that a broker waits when it relays a request to a client.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    public RemoteCluster {
        nameServers = List.copyOf(nameServers);
    }

    public RemoteCluster(List<Address> nameServers, CallerIdentity caller) {
        this(nameServers, caller, Fields.NONE);
    }

    /// Returns an admin client for operations on all of the cluster's shards.
    ClusterAdmin admin() {
        return new ClusterAdmin(nameServers, caller);
    }

    /// Returns a copy with only the responding name servers, or throws if there is none. A name server that is down
    /// serves no clients, and loses its updates when it restarts.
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

    /// Registers a topic's queues with a name server, for several brokers in one request. RocketMQ 4 name servers
    /// never respond to this request.
    void register(Address nameServer, String topic, List<QueueCounts> counts) throws Failure {
        var route = new TopicRoute(List.of(), counts, Optional.empty());
        ask(
                nameServer,
                RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                Fields.of("topic", topic),
                Json.writeBytes(route.toJson()));
    }

    /// Returns the topic's queues as one name server reports them; empty if it does not know the topic.
    List<QueueCounts> queues(Address nameServer, String topic) throws Failure {
        return InventoryReader.ifPresent(ResponseCode.TOPIC_NOT_EXIST, () -> route(nameServer, topic))
                .map(TopicRoute::queues)
                .orElse(List.of());
    }

    /// Returns whether a name server runs RocketMQ 4, and so lacks `REGISTER_TOPIC_IN_NAMESRV`. The version is
    /// inferred from two of its settings; Trijet reports neither.
    boolean isVersion4(Address nameServer) throws Failure {
        var settings = settings(nameServer, RequestCode.GET_NAMESRV_CONFIG);
        return settings.containsKey(OrderConfiguration.SWITCH) && !settings.containsKey("supportActingMaster");
    }

    /// Returns whether a name server runs RocketMQ, not Trijet.
    boolean isRocketMq(Address nameServer) throws Failure {
        return settings(nameServer, RequestCode.GET_NAMESRV_CONFIG).containsKey(OrderConfiguration.SWITCH);
    }

    /// Returns the name servers that are currently unreachable.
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

    /// Returns the broker entries of every responding name server, including those of other clusters. One name
    /// server alone may have just restarted, or have missed an election.
    List<BrokerAddresses> registrations() throws Failure {
        var entries = new ArrayList<BrokerAddresses>();
        var failures = new ArrayList<Failure>();
        for (var nameServer : nameServers) {
            try {
                entries.addAll(info(nameServer).brokers());
            } catch (Failure e) {
                if (e.code() != ExitCode.UNREACHABLE) throw e;
                failures.add(e);
            }
        }
        if (failures.size() == nameServers.size()) throw failures.getLast();
        return entries;
    }

    /// Returns the leader's address by broker name, excluding other clusters' brokers that register with these name
    /// servers.
    public SortedMap<String, Address> ownLeaders() throws Failure {
        return leaders(info().ownBrokers());
    }

    /// Returns the cluster's own broker names, including those without a leader.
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

    /// Returns the cluster info from the first name server that responds.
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

    /// Returns the topic's route as one name server serves it to clients.
    TopicRoute route(Address nameServer, String topic) throws Failure {
        return TopicRoute.fromJson(ask(nameServer, RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", topic)));
    }

    /// Returns the configuration of a broker.
    Map<String, String> settings(Address broker) throws Failure {
        return settings(broker, RequestCode.GET_BROKER_CONFIG);
    }

    /// Returns whether a slave can replace this RocketMQ master automatically, with DLedger or a controller.
    boolean isElected(Address master) throws Failure {
        var settings = settings(master);
        return Boolean.parseBoolean(settings.get("enableDLegerCommitLog"))
                || Boolean.parseBoolean(settings.get("enableControllerMode"));
    }

    /// Returns the broker configuration of a Trijet cluster, which all its shards share.
    Map<String, String> ownSettings() throws Failure {
        return settings(admin().leaders().firstEntry().getValue());
    }

    /// Returns the configuration of a broker or name server, fetched with the given request code.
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

    /// Sends a request and returns the JSON body of the response, or an empty object if it has none. Throws on an
    /// error response.
    JsonValue ask(Address node, int code, Fields fields) throws Failure {
        return requests()
                .json(
                        List.of(node),
                        code,
                        Fields.builder().addAll(always).addAll(fields).build());
    }

    /// Sends a request and returns the whole response. Throws on an error response.
    Frame send(Address node, int code, Fields fields) throws Failure {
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

    /// Returns a sender that retries once after a timeout, which is safe because all requests sent through this
    /// class are idempotent.
    private Requests requests() {
        return new Requests(caller, TIMEOUT, 2);
    }
}
