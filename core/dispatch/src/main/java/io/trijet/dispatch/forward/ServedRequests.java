// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Clock;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tunable;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.shard.request.RequestFrames;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The requests that other nodes forward to this one. Each is served once, however often it arrives.
///
/// Owned by the lane of the `Forwarder`.
final class ServedRequests {
    private static final long SWEEP_NANOS = 500_000_000L;

    /// How long a pop can be cancelled after its deadline, which allows for the switch to a relay.
    private static final long CANCELLABLE_NANOS = 10_000_000_000L;
    /// The number of one member's pops above which those that have their response are forgotten.
    private static final Tunable MAX_CANCELLABLE = new Tunable("ServedRequests.MAX_CANCELLABLE", 2048, 64);

    /// A request in progress. The forwarding node waits for its response until `endNanos`.
    private record Served(ForwardedConnection connection, long endNanos) {}

    private record RequestId(long boot, long id) {}

    private final Network network;
    private final Clock clock;
    private final Meter meter;
    private final Lane lane;
    private final RequestFrames frames;
    private final Map<NodeId, SeenRequests> seen = new HashMap<>();
    private final ArrayDeque<Served> served = new ArrayDeque<>();
    /// Each member's waiting pops, and its latest ones that have their response.
    private final Map<NodeId, SequencedMap<RequestId, Served>> pops = new HashMap<>();

    private final int maxCancellable;
    private Lane.@Nullable Timer sweep;

    ServedRequests(Environment environment, Lane lane) {
        this.lane = lane;
        network = environment.network();
        clock = environment.clock();
        meter = environment.meter();
        frames = new RequestFrames(environment);
        maxCancellable = environment.tuning().get(MAX_CANCELLABLE);
    }

    /// Passes a forwarded request to its shard, unless it is a duplicate. `shards` holds this node's shards,
    /// ordered by number.
    void serve(NodeId from, ForwardedMessage.Request request, List<ShardEndpoint> shards) {
        if (!seen.computeIfAbsent(from, _ -> new SeenRequests()).isNew(request.boot(), request.id())) {
            meter.add(BrokerMetric.FORWARDED_TWICE, 1);
            return;
        }
        var connection = new ForwardedConnection(network, from, request);
        if (request.shard() >= shards.size()) {
            connection.close("unknown broker name number " + request.shard());
            return;
        }
        try {
            var frame = FrameCodec.decode(request.frame(), ForwardedMessage.FRAME_LIMITS);
            // Nothing else would end a one-way request before its timeout, and no limit counts it. Ending it does not
            // cancel it, even if it is parked.
            if (frame.isOneWay()) connection.end();
            else remember(connection, request, frame.code() == RequestCode.POP_MESSAGE);
            frames.read(frame, connection).ifPresent(shards.get(request.shard())::handle);
        } catch (MalformedFrameException _) {
            meter.add(BrokerMetric.REQUESTS_MALFORMED, 1);
            connection.close("a malformed frame was forwarded");
        }
    }

    private void remember(ForwardedConnection connection, ForwardedMessage.Request request, boolean isPop) {
        var one = new Served(connection, clock.nanos() + 1_000_000L * request.budgetMillis());
        served.add(one);
        if (sweep == null) sweep = lane.at(clock.nanos() + SWEEP_NANOS, this::sweep);
        if (!isPop) return;
        var latest = pops.computeIfAbsent(connection.via(), _ -> new LinkedHashMap<>());
        latest.put(new RequestId(request.boot(), request.id()), one);
        trim(latest);
    }

    /// Forgets the oldest pops, but keeps those that still wait. It examines two for each new one, so the map shrinks
    /// again after a peak.
    private void trim(SequencedMap<RequestId, Served> latest) {
        for (int i = 0; i < 2 && latest.size() > maxCancellable; i++) {
            var oldest = latest.pollFirstEntry();
            if (!oldest.getValue().connection.isEnded()) latest.put(oldest.getKey(), oldest.getValue());
        }
    }

    /// Ends a pop's wait, or has the messages of its response taken back.
    void cancel(NodeId from, ForwardedMessage.Cancelled cancelled) {
        var latest = pops.get(from);
        var one = latest == null ? null : latest.remove(new RequestId(cancelled.boot(), cancelled.id()));
        if (one != null) one.connection.cancel();
    }

    /// Drops completed requests, and expired ones that the forwarding node no longer waits for.
    private void sweep() {
        long now = clock.nanos();
        served.removeIf(one -> {
            boolean isOver = one.endNanos - now <= 0;
            if (isOver) one.connection.end();
            return isOver || one.connection.isEnded();
        });
        for (var latest : pops.values()) latest.values().removeIf(one -> now - one.endNanos >= CANCELLABLE_NANOS);
        pops.values().removeIf(Map::isEmpty);
        sweep = served.isEmpty() && pops.isEmpty() ? null : lane.at(now + SWEEP_NANOS, this::sweep);
    }

    /// Ends the requests of a disconnected member. It is notified, because it still waits if only this node's relay
    /// path has changed.
    void lost(NodeId member) {
        for (var one : served)
            if (one.connection.via().equals(member)) one.connection.close("the forwarding node was disconnected");
    }
}
