// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.link;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.report.ReportChannel;
import io.trijet.replication.wire.MalformedMemberMessageException;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges `LinkReport`s with the other members, and finds a relay path to each whose direct link does not work.
///
/// A path is used only while the member replies to probes along it, so a dead member never looks connected. Owned by
/// the lane `node`.
final class LinkMonitor implements ReportChannel.Listener<LinkReport> {
    private static final ReportChannel.Format<LinkReport> FORMAT = new ReportChannel.Format<>(
            "link reports", LinkReport::encode, LinkMonitor::decode, ReplicationMetric.MALFORMED);
    private static final String PROBES = "link probes";
    private static final String REPLIES = "link replies";
    private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);

    private final NodeLinks links;
    private final RelayHops hops;
    private final ReportChannel<LinkReport> channel;
    private final FailureDetector detector;
    private final FeatureLevel level;
    private final Clock clock;
    private final Consumer<NodeId> pathChanged;

    /// The id of each relay path that `pathChanged` was called for.
    private final Map<NodeId, Long> announced = new TreeMap<>();

    /// The members that were probed in return during this round. Without this limit, two nodes could keep
    /// triggering each other's probes.
    private final Set<NodeId> probedBack = new HashSet<>();

    /// True once another member has sent a report. That proves the cluster's level to a node that has no log yet.
    private boolean hasReceivedReport;

    private long period = Long.MIN_VALUE;
    private long roundsSinceIsolation;

    LinkMonitor(
            NodeLinks links,
            RelayHops hops,
            FailureDetector detector,
            FeatureLevel level,
            Clock clock,
            Consumer<NodeId> pathChanged) {
        this.links = links;
        this.hops = hops;
        this.detector = detector;
        this.level = level;
        this.clock = clock;
        this.pathChanged = pathChanged;
        channel = new ReportChannel<>(FORMAT, _ -> isEnabled(), hops.direct(), hops.meter());
    }

    void start(Lane lane) {
        channel.open(lane, this);
        hops.onArrival(
                PROBES,
                lane,
                message -> channel.decode(message.payload()).ifPresent(probe -> probed(message.path(), probe)));
        hops.onArrival(
                REPLIES,
                lane,
                message -> channel.decode(message.payload()).ifPresent(reply -> replied(message, reply)));
        detector.afterCheck(this::roundIfDue);
    }

    private boolean isEnabled() {
        return hasReceivedReport || level.current() >= FeatureLevel.RELAYS;
    }

    private void roundIfDue() {
        long now = Math.floorDiv(clock.nanos(), links.timeouts().roundNanos());
        if (now == period || !isEnabled()) return;
        period = now;
        links.nextRound(detector.all().keySet());
        roundsSinceIsolation = links.isIsolated() ? 0 : roundsSinceIsolation + 1;
        probedBack.clear();
        announceAll();
        var reach = links.reach();
        reportToAll(reach);
        for (var peer : links.all()) if (isMember(peer.member())) check(peer, reach);
        hops.meter().set(ReplicationMetric.BROKEN_LINKS, links.broken().size());
    }

    private void reportToAll(LinkReport.Reach reach) {
        for (var peer : links.all())
            if (peer.isConnected() && isMember(peer.member())) channel.send(peer.member(), report(peer, reach));
    }

    private void check(PeerLink peer, LinkReport.Reach reach) {
        detector.setOneWay(peer.member(), peer.isOneWay());
        if (peer.works() || !mayUseRelays(peer)) return;
        peer.detour()
                .map(PeerLink.Detour::path)
                .or(() -> peer.nextOf(links.candidates(peer.member())))
                .ifPresent(path -> probe(path, report(peer, reach)));
    }

    /// Returns false while this node may still be connecting after a start or an isolation. A path that was used
    /// for that moment would end in a reconnect, which fails forwarded requests. A link that is known to be broken
    /// is not waited for.
    private boolean mayUseRelays(PeerLink peer) {
        return peer.isWeak() || roundsSinceIsolation >= links.timeouts().reconnect();
    }

    private boolean isMember(NodeId node) {
        return detector.all().containsKey(node);
    }

    private LinkReport report(PeerLink to, LinkReport.Reach reach) {
        return new LinkReport(links.boot(), links.round(), to.echo(), reach);
    }

    private void probe(RelayPath path, LinkReport report) {
        hops.send(new RelayedMessage(links.boot(), 0, 0, path, PROBES, report.encode()), MemorySegment.NULL);
    }

    /// Replies to a probe. If this node needs a path too, it probes first, so that both ends are connected before
    /// the member's first message arrives.
    private void probed(RelayPath path, LinkReport probe) {
        if (!isMember(path.origin())) return;
        var peer = links.add(path.origin());
        // A working link means that the member has mistaken a pause of this node for a broken link.
        if (peer.works() || !mayUseRelays(peer)) return;
        var back = path.reversed();
        var report = report(peer, links.reach());
        if (peer.detour().isEmpty() && probedBack.add(peer.member())) probe(back, report);
        hops.send(
                new RelayedMessage(links.boot(), probe.boot(), probe.round(), back, REPLIES, report.encode()),
                MemorySegment.NULL);
    }

    private void replied(RelayedMessage message, LinkReport reply) {
        var member = message.path().origin();
        if (!links.isCurrent(message) || !isMember(member)) return;
        links.add(member).replied(message.path().reversed(), message.targetRound(), reply);
        announce(member);
    }

    @Override
    public void received(NodeId from, LinkReport report) {
        if (!isMember(from)) return;
        hasReceivedReport = true;
        links.add(from).reported(report);
        for (var target : report.reach().unreachable()) links.find(target).ifPresent(peer -> peer.relayLost(from));
        announceAll();
    }

    @Override
    public void connected(NodeId member) {
        links.add(member).connected();
        detector.setOneWay(member, false);
        announce(member);
    }

    @Override
    public void lost(NodeId member) {
        links.find(member).ifPresent(PeerLink::lost);
        for (var peer : links.all()) peer.relayLost(member);
        if (links.isIsolated()) roundsSinceIsolation = 0;
        announceAll();
        // Members for which this node relays must learn of a crash as fast as over a direct link.
        reportToAll(links.reach());
    }

    private void announceAll() {
        if (announced.isEmpty()) return;
        for (var member : List.copyOf(announced.keySet())) announce(member);
    }

    private void announce(NodeId member) {
        var detour = links.detour(member);
        if (detour.isEmpty()) {
            if (announced.remove(member) == null) return;
            LOG.info("member={} relayed=false node={}", member, links.self());
        } else {
            var before = announced.put(member, detour.get().id());
            if (before != null && before == detour.get().id()) return;
            LOG.warn(
                    "member={} relayed=true via={} node={}",
                    member,
                    detour.get().path().relays(),
                    links.self());
        }
        pathChanged.accept(member);
    }

    private static Optional<LinkReport> decode(MemorySegment bytes) {
        try {
            return Optional.of(LinkReport.decode(bytes));
        } catch (MalformedMemberMessageException _) {
            return Optional.empty();
        }
    }
}
