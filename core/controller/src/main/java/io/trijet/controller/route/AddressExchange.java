// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.route.ClientAddresses;
import io.trijet.dispatch.route.GrpcAddresses;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.report.ReportChannel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Advertises to the other members the client addresses of this node's shards and gRPC port, and receives theirs.
///
/// Owned by the first shard's lane. Each connected member is sent the addresses and queried for its own until it
/// responds; this is repeated when this node gains a shard. A member of an earlier version does not listen on this
/// channel and never responds. Until the upgrade is finished, a silent member is therefore assumed to have one address
/// for all shards.
public final class AddressExchange implements Feature {
    private static final ReportChannel.Format<AddressMessage> FORMAT = new ReportChannel.Format<>(
            "client addresses", AddressMessage::encode, AddressMessage::decode, BrokerMetric.REQUESTS_MALFORMED);

    private static final long RETRY_NANOS = 500_000_000L;
    private static final int MAX_REQUESTS = 10;
    /// How long a member may report no gRPC port before its old address is dropped. Members report the port with
    /// some delay after a restart or an upgrade.
    private static final long PORT_NANOS = 10_000_000_000L;

    private final ShardContext context;
    private final ClientAddresses addresses;
    private final GrpcAddresses grpc;
    private final FeatureLevel level;
    private final ReportChannel<AddressMessage> channel;
    /// The number of unanswered requests to each member since it connected.
    private final Map<NodeId, Integer> attempts = new HashMap<>();
    private final Set<NodeId> connected = new TreeSet<>();

    /// The time since which each member has reported no gRPC port.
    private final Map<NodeId, Long> portlessNanos = new TreeMap<>();
    /// The gRPC address that this node currently advertises to the other members.
    private Optional<Address> advertised = Optional.empty();

    public AddressExchange(ShardContext context, ClientAddresses addresses, GrpcAddresses grpc, FeatureLevel level) {
        this.grpc = grpc;
        this.level = level;
        this.context = context;
        this.addresses = addresses;
        channel = new ReportChannel<>(
                FORMAT, ReportChannel.EVERY_VERSION, context.environment().network(), context.meter());
    }

    @Override
    public void start() {
        channel.open(context.lane(), new Incoming());
    }

    @Override
    public void shardAdded() {
        addresses.report(context.config().self(), context.config().shardAddresses());
        connected.forEach(this::restartRequests);
    }

    /// Queries the members again whose addresses routes are waiting for. Advertises this node's gRPC address once the
    /// port is open and the upgrade is finished, because members of earlier versions cannot parse that address.
    @Override
    public void everySecond() {
        forgetClosedPorts();
        for (var member : connected)
            if (addresses.isAwaited(member) && !attempts.containsKey(member)) restartRequests(member);
        var own = grpc.own().filter(_ -> level.current() >= FeatureLevel.SESSIONS);
        if (own.equals(advertised)) return;
        advertised = own;
        connected.forEach(this::restartRequests);
    }

    /// Removes the gRPC addresses of members that have reported none for `PORT_NANOS`. The delay avoids churn:
    /// clients open new connections whenever a route's addresses change.
    private void forgetClosedPorts() {
        long now = context.clock().nanos();
        if (level.current() < FeatureLevel.SESSIONS) portlessNanos.replaceAll((_, _) -> now);
        portlessNanos.forEach((member, since) -> {
            if (now - since >= PORT_NANOS) grpc.forget(member);
        });
    }

    private void restartRequests(NodeId member) {
        boolean isAsked = attempts.put(member, 0) != null;
        // Send now, because the response to a request in flight would stop the retries.
        if (isAsked) send(member, true);
        else request(member);
    }

    private void request(NodeId member) {
        var count = attempts.get(member);
        if (count == null) return;
        if (count == MAX_REQUESTS) {
            attempts.remove(member);
            if (mayBeEarlierVersion()) addresses.report(member, List.of());
            return;
        }
        attempts.put(member, count + 1);
        send(member, true);
        context.after(RETRY_NANOS, () -> request(member));
    }

    /// Returns true if a silent member may run a version that has one address for all shards. Otherwise it is only
    /// late, and assuming so would send requests that name no broker to the wrong shard.
    private boolean mayBeEarlierVersion() {
        return level.current() < FeatureLevel.SESSIONS;
    }

    private void send(NodeId member, boolean isRequest) {
        var own = context.config().shardAddresses();
        var message = new AddressMessage(
                isRequest, own.isEmpty() ? List.of(context.config().own().broker()) : own, advertised);
        channel.send(member, message);
    }

    private final class Incoming implements ReportChannel.Listener<AddressMessage> {
        @Override
        public void received(NodeId from, AddressMessage news) {
            attempts.remove(from);
            addresses.report(from, news.addresses());
            var port = news.grpc();
            if (port.isEmpty()) portlessNanos.putIfAbsent(from, context.clock().nanos());
            else {
                portlessNanos.remove(from);
                grpc.report(from, port.get());
            }
            if (news.isRequest()) send(from, false);
        }

        /// Exchanges addresses again, because the member may have restarted, possibly with another version.
        @Override
        public void connected(NodeId member) {
            if (mayBeEarlierVersion()) addresses.connected(member);
            connected.add(member);
            restartRequests(member);
        }

        @Override
        public void lost(NodeId member) {
            connected.remove(member);
            addresses.lost(member);
        }
    }
}
