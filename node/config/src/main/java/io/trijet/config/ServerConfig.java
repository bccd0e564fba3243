// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeConfig.Member;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import io.trijet.runtime.ClusterSecret;
import io.trijet.runtime.MemberAddresses;
import io.trijet.runtime.archive.ArchiveSettings;
import io.trijet.runtime.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/// The validated configuration of one node, divided by component.
///
/// `members` keep their configured order: it numbers the nodes, and the first one leads a new cluster.
public record ServerConfig(
        NodeConfig node,
        MemberAddresses memberAddresses,
        Listening listening,
        RemotingLimits remoting,
        Path data,
        Loops loops,
        TlsSettings tls,
        RegistrationSettings registration,
        Optional<LoginSettings> login,
        Optional<ArchiveSettings> archive,
        NodeChanges changes,
        ChangedConfiguration configuration) {
    private static final int DEFAULT_MEMBER_PORT = 10_912;
    private static final int DEFAULT_GRPC_PORT = 8081;
    static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "[::]");

    /// The addresses on which this node listens for clients and HTTP requests. `openPages` are the HTTP routes that
    /// need no authentication. `publicUrl` is the console's URL behind a reverse proxy.
    public record Listening(
            Address broker,
            List<ClientAddress> more,
            Optional<ClientAddress> grpc,
            Optional<Address> nameServer,
            Address http,
            Optional<HealthAddress> health,
            Set<String> openPages,
            boolean trustsLocalCallers,
            Optional<URI> publicUrl) {
        public Listening {
            more = List.copyOf(more);
            openPages = Set.copyOf(openPages);
        }
    }

    /// A client listen address of the existing or future shard with index `shard`. The node starts even if it
    /// cannot bind an optional address.
    public record ClientAddress(Address listen, int shard, boolean isOptional) {}

    /// The settings for membership changes. `areAllowed` is true if operators may add or remove nodes through this
    /// node. `isNew` is true if this node is not in the configured member list, and `joinsAutomatically` if it then
    /// joins without an operator's command.
    public record NodeChanges(boolean areAllowed, boolean isNew, boolean joinsAutomatically) {}

    /// The number of event loops, and the maximum number of requests that other loops may queue for one lane (a
    /// shard's single-threaded executor).
    public record Loops(int count, int laneLimit) {
        public Loops {
            if (count < 1 || count > 64) throw new IllegalArgumentException("loops must be 1 to 64, was " + count);
            if (laneLimit < 1) throw new IllegalArgumentException("lane-limit must be at least 1, was " + laneLimit);
        }
    }

    /// Validates the settings and builds the node's configuration. The given cluster id is used unless the settings
    /// specify one; it comes from the data directory or is newly generated.
    public static ServerConfig of(Configuration values, String clusterId) throws ConfigException {
        try {
            var members = members(values);
            var broker = broker(values);
            var ports = ports(values, members, broker);
            return new ServerConfig(
                    node(values, clusterId, members, broker, ports),
                    memberAddresses(values, clusterId, members),
                    listening(values, members, broker, ports),
                    remoting(values),
                    values.get(Keys.DATA),
                    loops(values),
                    TlsKeys.settings(values),
                    RegistrationKeys.settings(
                            values,
                            shards(values).size() > 1 && ports.ofShards().isEmpty()),
                    LoginKeys.settings(values, secret(values)),
                    ArchiveKeys.settings(values),
                    changes(values),
                    new ChangedConfiguration(values));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    private static Loops loops(Configuration values) {
        var jvm = Runtime.getRuntime();
        int count = values.get(Keys.LOOPS)
                .orElseGet(() -> LoopCount.of(shards(values).size(), jvm.availableProcessors(), jvm.maxMemory()));
        return new Loops(count, values.get(Keys.LANE_LIMIT));
    }

    private static SequencedMap<NodeId, Address> members(Configuration values) throws ConfigException {
        var members = values.get(Keys.MEMBERS);
        var self = values.get(Keys.NODE);
        if (members.size() > NodeConfig.MAX_INITIAL_MEMBERS)
            throw new ConfigException("members lists " + members.size()
                    + " nodes, but a cluster is formed with at most " + NodeConfig.MAX_INITIAL_MEMBERS
                    + ": list any " + NodeConfig.MAX_INITIAL_MEMBERS
                    + " of them; the others are known once they have joined");
        if (members.containsKey(self)) return members;
        if (!members.isEmpty()) {
            var coming = new LinkedHashMap<>(members);
            coming.put(self, values.get(Keys.MEMBER_ADDRESS).orElseThrow(() -> notAMember(values)));
            return coming;
        }
        if (values.get(Keys.MODE) != ReplicationMode.SINGLE) {
            throw new ConfigException("mode " + values.get(Keys.MODE)
                    + " needs members = n0@host:port,n1@host:port,... (the mode comes from " + values.source(Keys.MODE)
                    + "; a standalone node uses mode single)");
        }
        var alone = new LinkedHashMap<NodeId, Address>();
        alone.put(self, values.get(Keys.MEMBER_LISTEN).orElse(new Address("127.0.0.1", DEFAULT_MEMBER_PORT)));
        return alone;
    }

    private static NodeChanges changes(Configuration values) {
        boolean isNamed =
                values.get(Keys.MEMBERS).isEmpty() || values.get(Keys.MEMBERS).containsKey(values.get(Keys.NODE));
        return new NodeChanges(
                values.get(Keys.VOTER_CHANGES), !isNamed, !isNamed && values.get(Keys.JOIN) == Keys.Joining.AUTO);
    }

    private static ConfigException notAMember(Configuration values) {
        return new ConfigException("node " + values.get(Keys.NODE) + " (" + values.source(Keys.NODE)
                + ") is not one of members " + values.get(Keys.MEMBERS).keySet()
                + ": correct the name or, to add a new node, set member-address");
    }

    private static Address broker(Configuration values) throws ConfigException {
        var listen = values.get(Keys.BROKER_LISTEN);
        int port = values.get(Keys.LISTEN_PORT) < 0 ? listen.port() : values.get(Keys.LISTEN_PORT);
        if (port == 0)
            throw new ConfigException("broker-listen needs a port other than 0, because it is advertised to clients");
        return HostNames.resolved(new Address(listen.host(), port), values.source(Keys.BROKER_LISTEN));
    }

    private static NodeConfig node(
            Configuration values,
            String clusterId,
            SequencedMap<NodeId, Address> members,
            Address broker,
            ClientPorts ports)
            throws ConfigException {
        var self = values.get(Keys.NODE);
        var own = advertised(values, broker);
        checkIsReachable(values, members, own);
        var known = new ArrayList<Member>();
        for (var member : members.entrySet()) {
            var address = member.getKey().equals(self) ? own : other(values, member.getKey(), member.getValue());
            var nameServer = values.get(Keys.NAMESRV_LISTEN)
                    .map(listen -> new Address(address.host(), listen.port()))
                    .orElse(address);
            known.add(new Member(member.getKey(), address, nameServer));
        }
        var addresses = addresses(own, ports);
        var ownPorts = addresses.isEmpty()
                ? List.of(own.port())
                : addresses.stream().map(Address::port).toList();
        var publicAddress =
                BalancerKeys.publicAddress(values, ownPorts, shards(values).size());
        var id = values.get(Keys.CLUSTER_ID);
        return new NodeConfig(
                values.get(Keys.CLUSTER),
                id.isEmpty() ? clusterId : id,
                self,
                known,
                shards(values),
                values.get(Keys.MODE),
                new LiveSettings(ConfiguredSettings.of(values, publicAddress), new ChangedConfiguration(values)),
                addresses);
    }

    private static List<Address> addresses(Address own, ClientPorts ports) {
        if (ports.spare().isEmpty()) return at(own, ports.ofShards());
        var all = new ArrayList<>(ports.ofShards().isEmpty() ? List.of(own.port()) : ports.ofShards());
        all.addAll(ports.spare());
        return at(own, all);
    }

    private static List<Address> at(Address host, List<Integer> ports) {
        return ports.stream().map(port -> new Address(host.host(), port)).toList();
    }

    private static Listening listening(
            Configuration values, SequencedMap<NodeId, Address> members, Address broker, ClientPorts ports) {
        var more = new ArrayList<ClientAddress>();
        for (int shard = 1; shard < ports.ofShards().size(); shard++)
            more.add(new ClientAddress(
                    new Address(broker.host(), ports.ofShards().get(shard)), shard, false));
        for (var vip : ports.vip())
            more.add(new ClientAddress(new Address(broker.host(), vip.port()), vip.shard(), true));
        return new Listening(
                broker,
                more,
                grpc(values, broker),
                values.get(Keys.NAMESRV_LISTEN),
                values.get(Keys.HTTP_LISTEN),
                health(values, members, broker, ports),
                values.get(AccessKeys.HTTP_OPEN),
                values.get(AccessKeys.HTTP_TRUST_LOCAL),
                values.get(AccessKeys.HTTP_PUBLIC_URL));
    }

    private static Optional<HealthAddress> health(
            Configuration values, SequencedMap<NodeId, Address> members, Address broker, ClientPorts ports) {
        var self = Objects.requireNonNull(members.get(values.get(Keys.NODE)));
        var ownPorts = new HashSet<>(List.of(
                broker.port(), values.get(Keys.MEMBER_LISTEN).orElse(self).port()));
        ownPorts.addAll(ports.ofShards());
        ownPorts.addAll(ports.spare());
        for (var vip : ports.vip()) ownPorts.add(vip.port());
        values.get(Keys.NAMESRV_LISTEN).ifPresent(listen -> ownPorts.add(listen.port()));
        grpc(values, broker).ifPresent(grpc -> ownPorts.add(grpc.listen().port()));
        long membersOnHost = members.values().stream()
                .filter(member -> member.host().equals(self.host()))
                .count();
        return HealthAddress.of(values, ownPorts, membersOnHost > 1);
    }

    private static Optional<ClientAddress> grpc(Configuration values, Address broker) {
        var written = values.get(Keys.GRPC_LISTEN);
        if (written.equalsIgnoreCase("none")) return Optional.empty();
        boolean isUsual = written.isEmpty();
        var listen = isUsual ? new Address(broker.host(), DEFAULT_GRPC_PORT) : Address.parse(written);
        return Optional.of(new ClientAddress(listen, 0, isUsual));
    }

    /// Assigns the client ports, avoiding this node's other ports and the known ports of members on the same
    /// machine.
    private static ClientPorts ports(Configuration values, SequencedMap<NodeId, Address> members, Address broker)
            throws ConfigException {
        int shards = shards(values).size();
        var taken = new HashSet<Integer>();
        var others = new HashSet<Integer>();
        taken.add(values.get(Keys.HTTP_LISTEN).port());
        values.get(Keys.HEALTH_LISTEN).ifPresent(listen -> taken.add(listen.port()));
        values.get(Keys.NAMESRV_LISTEN).ifPresent(listen -> taken.add(listen.port()));
        values.get(Keys.MEMBER_LISTEN).ifPresent(listen -> taken.add(listen.port()));
        for (var member : members.entrySet()) {
            var clients = other(values, member.getKey(), member.getValue());
            boolean isSelf = member.getKey().equals(values.get(Keys.NODE));
            if (isSelf) taken.add(member.getValue().port());
            else if (clients.host().equals(broker.host())) {
                taken.add(member.getValue().port());
                taken.addAll(ClientPorts.defaultPorts(clients, shards));
                others.add(clients.port());
            }
        }
        return ClientPorts.of(values, broker.port(), shards, taken, others);
    }

    static List<String> shards(Configuration values) {
        var named = values.get(Keys.BROKER_NAMES);
        return named.isEmpty() ? ShardsByMode.of(values.get(Keys.MODE)) : named;
    }

    /// Returns the address that is advertised to clients.
    private static Address advertised(Configuration values, Address broker) throws ConfigException {
        var host = values.get(Keys.BROKER_HOST);
        if (!host.isEmpty())
            return HostNames.resolved(new Address(host, broker.port()), values.source(Keys.BROKER_HOST));
        if (WILDCARDS.contains(broker.host())) {
            throw new ConfigException("broker-listen " + broker
                    + " is a wildcard address: set broker-host to an address that clients can reach");
        }
        return broker;
    }

    /// Rejects a loopback client address if the members are on several machines, because remote clients could not
    /// connect. The check is skipped if the operator has set `broker-host` explicitly.
    private static void checkIsReachable(Configuration values, SequencedMap<NodeId, Address> members, Address own)
            throws ConfigException {
        if (!values.get(Keys.BROKER_HOST).isEmpty() || !HostNames.isLoopback(own)) return;
        for (var member : members.entrySet()) {
            boolean isElsewhere =
                    !member.getKey().equals(values.get(Keys.NODE)) && !HostNames.isLoopback(member.getValue());
            if (!isElsewhere) continue;
            throw new ConfigException("the advertised address " + own + " (" + values.source(Keys.BROKER_LISTEN)
                    + ") is reachable only from this machine, but member " + member.getKey() + " is at "
                    + member.getValue() + ": set broker-listen and namesrv-listen to an address"
                    + " that clients can reach, or set broker-host = " + own.host() + " if all clients run here");
        }
    }

    private static Address other(Configuration values, NodeId node, Address member) {
        var named = values.get(Keys.BROKERS).get(node);
        return named != null ? named : new Address(member.host(), member.port() - 1);
    }

    private static MemberAddresses memberAddresses(
            Configuration values, String clusterId, SequencedMap<NodeId, Address> members) throws ConfigException {
        var self = values.get(Keys.NODE);
        var own = values.get(Keys.CLUSTER_ID);
        return new MemberAddresses(
                own.isEmpty() ? clusterId : own,
                self,
                values.get(Keys.MEMBER_LISTEN).orElseGet(() -> Objects.requireNonNull(members.get(self))),
                new TreeMap<>(members),
                secret(values));
    }

    static Optional<ClusterSecret> secret(Configuration values) throws ConfigException {
        var file = values.get(Keys.SECRET_FILE);
        if (file.isEmpty()) return Optional.empty();
        try {
            return Optional.of(ClusterSecret.read(file.get()));
        } catch (IOException e) {
            throw new ConfigException("secret-file cannot be used: " + e.getMessage(), e);
        }
    }

    private static RemotingLimits remoting(Configuration values) {
        return new RemotingLimits(
                values.get(Keys.MAX_CONNECTIONS),
                values.get(Keys.FILES_KEPT),
                ConfiguredSettings.size(values, Keys.FRAME_LIMIT),
                values.get(Keys.UNFINISHED_LIMIT),
                values.get(Keys.FRAME_DEADLINE),
                values.get(Keys.IDLE_TIMEOUT),
                ConfiguredSettings.size(values, Keys.OUTBOUND_PAUSE),
                values.get(Keys.OUTBOUND_LIMIT),
                values.get(Keys.STALLED_TIMEOUT),
                values.get(Keys.OUTBOUND_TOTAL),
                values.get(BalancerKeys.PROXY_PROTOCOL_FROM));
    }
}
