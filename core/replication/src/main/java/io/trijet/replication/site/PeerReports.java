// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.report.LatestReports;
import io.trijet.replication.report.ReportChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Exchanges `PeerReport`s with the other members, and measures the round trips to them.
///
/// Owned by the lane `node`; `reporters`, `zoneOf` and `isRelaxed` may be called from any thread. A member of an
/// earlier version does not listen on this channel: it gets a few reports after each connection, and no more unless it
/// sends one.
final class PeerReports implements ReportChannel.Listener<PeerReport> {
    private static final ReportChannel.Format<PeerReport> FORMAT = new ReportChannel.Format<>(
            "peer reports", PeerReport::encode, PeerReport::decode, ReplicationMetric.MALFORMED);

    private static final int MAX_UNANSWERED = 10;

    private final Environment environment;
    private final Supplier<PeerReport.Standing> own;
    private final BooleanSupplier reportsRelaxed;
    private final ReportChannel<PeerReport> channel;
    private final Map<NodeId, Peer> connected = new TreeMap<>();

    /// This and `shortestTrips` survive a disconnect, because they are needed most when a zone is unreachable.
    private final LatestReports<PeerReport> latest;

    private final Map<NodeId, Long> shortestTrips = new HashMap<>();

    /// One connection to a member.
    private static final class Peer {
        final RecentDurations trips = new RecentDurations();
        boolean hasReported;
        long sentCount;
    }

    /// A member's last report, with the current and the shortest observed round-trip time to it.
    record Received(NodeId member, PeerReport.Standing standing, long tripNanos, long shortestTripNanos) {}

    PeerReports(
            Environment environment,
            Duration maxAge,
            Supplier<PeerReport.Standing> own,
            BooleanSupplier reportsRelaxed) {
        this.reportsRelaxed = reportsRelaxed;
        this.environment = environment;
        this.own = own;
        channel = new ReportChannel<>(FORMAT, this::mayListen, environment.network(), environment.meter());
        latest = new LatestReports<>(environment.clock(), maxAge);
    }

    void start(Lane lane) {
        channel.open(lane, this);
    }

    /// Returns the members that have sent a report since this node started.
    Stream<NodeId> reporters() {
        return latest.reporters();
    }

    /// Returns the member's zone; an empty string if it has not reported one.
    String zoneOf(NodeId member) {
        return latest.last(member).map(report -> report.standing().zone()).orElse("");
    }

    boolean isRelaxed(NodeId member) {
        return latest.last(member).filter(PeerReport::isRelaxed).isPresent();
    }

    /// Returns the fresh reports that have arrived on the members' current connections.
    List<Received> fresh() {
        var reports = new ArrayList<Received>();
        latest.allFresh().forEach((member, report) -> {
            var peer = connected.get(member);
            if (peer != null && peer.hasReported)
                reports.add(new Received(
                        member, report.standing(), peer.trips.median(), shortestTrips.getOrDefault(member, 0L)));
        });
        return reports;
    }

    void sendToAll() {
        connected.forEach(this::send);
    }

    private boolean mayListen(NodeId member) {
        var peer = connected.get(member);
        return peer != null && (peer.hasReported || peer.sentCount < MAX_UNANSWERED);
    }

    private void send(NodeId member, Peer peer) {
        long now = environment.clock().nanos();
        long echo = 0;
        long held = RecentDurations.UNKNOWN;
        if (peer.hasReported) {
            echo = latest.last(member).orElseThrow().sentNanos();
            held = Math.max(0, now - latest.arrivalNanos(member).orElseThrow());
        }
        channel.send(member, new PeerReport(now, echo, held, own.get(), reportsRelaxed.getAsBoolean()));
        peer.sentCount++;
    }

    @Override
    public void received(NodeId from, PeerReport report) {
        var peer = connected.get(from);
        if (peer == null) return;
        long now = environment.clock().nanos();
        peer.hasReported = true;
        latest.put(from, report);
        long trip = now - report.echoNanos() - report.heldNanos();
        if (report.heldNanos() == RecentDurations.UNKNOWN || trip < 0) return;
        peer.trips.add(trip);
        shortestTrips.merge(from, trip, Math::min);
    }

    /// Resets the member's state and sends it a report, since it may have restarted with another version.
    @Override
    public void connected(NodeId member) {
        var peer = new Peer();
        connected.put(member, peer);
        send(member, peer);
    }

    @Override
    public void lost(NodeId member) {
        connected.remove(member);
    }
}
