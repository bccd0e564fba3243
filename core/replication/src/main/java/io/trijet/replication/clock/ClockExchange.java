// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.report.ReportChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Exchanges wall-clock readings and the agreed time with the other members.
///
/// Owned by the lane `node`. A slow response is ignored. A member whose version does not listen on this channel never
/// responds: it is queried for a while after each connection, and its clock remains unknown.
final class ClockExchange implements ReportChannel.Listener<ClockMessage> {
    private static final ReportChannel.Format<ClockMessage> FORMAT = new ReportChannel.Format<>(
            "wall clocks", ClockMessage::encode, ClockMessage::decode, ReplicationMetric.MALFORMED);

    private static final int MAX_REQUESTS = 10;

    /// The minimum time without a response before a member is considered unresponsive. The request count alone is
    /// not enough, because a new leader sends many requests per second.
    private static final long MIN_SILENCE_NANOS = 2_000_000_000L;

    private static final long MAX_ROUND_TRIP_NANOS = 500_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Clock clock;
    private final ReportChannel<ClockMessage> channel;
    private final Supplier<OptionalLong> knownMillis;
    private final Runnable whenAnswered;
    private final Map<NodeId, Peer> connected = new TreeMap<>();

    /// The state of the clock exchange with one member. `askedNanos` is when the oldest unanswered request was
    /// sent. `originMillis` is the member's wall clock, and `knownOrigin` is the time that it has verified against
    /// a majority of clocks. Both are offsets from the local monotonic clock.
    private record Peer(int unanswered, long askedNanos, Optional<Long> originMillis, Optional<Long> knownOrigin) {
        private static final Peer NEW = new Peer(0, 0, Optional.empty(), Optional.empty());

        private Peer asked(long nanos) {
            return new Peer(unanswered + 1, unanswered == 0 ? nanos : askedNanos, originMillis, knownOrigin);
        }

        private Peer responsive() {
            return new Peer(0, 0, originMillis, knownOrigin);
        }

        private boolean isSilent(long nanos) {
            return unanswered >= MAX_REQUESTS && nanos - askedNanos >= MIN_SILENCE_NANOS;
        }
    }

    ClockExchange(
            Clock clock, Network network, Meter meter, Supplier<OptionalLong> knownMillis, Runnable whenAnswered) {
        this.clock = clock;
        channel = new ReportChannel<>(FORMAT, ReportChannel.EVERY_VERSION, network, meter);
        this.knownMillis = knownMillis;
        this.whenAnswered = whenAnswered;
    }

    void start(Lane lane) {
        channel.open(lane, this);
    }

    /// Returns the wall clocks that connected members have reported, as offsets from the local monotonic clock.
    List<Long> origins() {
        return connected.values().stream()
                .flatMap(peer -> peer.originMillis.stream())
                .toList();
    }

    /// Returns the current time according to each connected member that has verified its time against a majority of
    /// clocks. The values are offsets from the local monotonic clock.
    List<Long> knownOrigins() {
        return connected.values().stream()
                .flatMap(peer -> peer.knownOrigin.stream())
                .toList();
    }

    /// Returns true if at least one member is connected, and each has reported its clock or is unresponsive.
    boolean haveAllResponded() {
        return !connected.isEmpty()
                && connected.values().stream()
                        .allMatch(peer -> peer.originMillis.isPresent() || peer.isSilent(clock.nanos()));
    }

    void requestAll() {
        for (var member : List.copyOf(connected.keySet())) request(member);
    }

    private void request(NodeId member) {
        var peer = connected.getOrDefault(member, Peer.NEW);
        if (peer.isSilent(clock.nanos())) return;
        connected.put(member, peer.asked(clock.nanos()));
        send(member, true, clock.nanos());
    }

    private void send(NodeId member, boolean isRequest, long askedNanos) {
        channel.send(member, new ClockMessage(isRequest, askedNanos, clock.wallMillis(), knownMillis.get()));
    }

    @Override
    public void received(NodeId from, ClockMessage message) {
        if (message.isRequest()) {
            send(from, false, message.requestNanos());
            // The member supports this protocol; it may have missed earlier requests while it was starved
            // of CPU time.
            connected.computeIfPresent(from, (_, peer) -> peer.responsive());
        } else {
            onResponse(from, message);
        }
    }

    private void onResponse(NodeId from, ClockMessage response) {
        long now = clock.nanos();
        long tookNanos = now - response.requestNanos();
        var peer = connected.get(from);
        if (peer == null || tookNanos < 0) return;
        boolean isExact = tookNanos <= MAX_ROUND_TRIP_NANOS;
        long sentMillis = (now - tookNanos / 2) / NANOS_PER_MILLI;
        var known = response.knownMillis();
        var reported = new Peer(
                0,
                0,
                Optional.of(response.wallMillis() - sentMillis),
                known.isPresent() ? Optional.of(known.getAsLong() - sentMillis) : Optional.empty());
        connected.put(from, isExact ? reported : peer.responsive());
        if (isExact) whenAnswered.run();
    }

    /// Resets the member's state and requests its clock, since it may have restarted with another version.
    @Override
    public void connected(NodeId member) {
        connected.put(member, Peer.NEW);
        request(member);
    }

    @Override
    public void lost(NodeId member) {
        connected.remove(member);
    }
}
