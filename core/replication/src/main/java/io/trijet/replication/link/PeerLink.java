// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.link;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// This node's link to one member, and the relay path that replaces it while it is broken.
///
/// Owned by the lane `node`. Any thread may call `detour`, `isFrom`, `weakLinks`, `broken`, `relayed` and
/// `bulkReceived`.
final class PeerLink {
    /// A path on which the member's process `boot` has responded, most recently in its round `round`. `id` changes
    /// whenever messages may have been lost.
    record Detour(long id, RelayPath path, long boot, long round) {}

    private final NodeId member;
    private final LinkTimeouts timeouts;

    private boolean isConnected;
    private @Nullable LinkReport report;
    private long echo;
    private boolean hasReportInRound;
    private volatile boolean hasBulkInRound;
    private long roundsWithoutEcho;
    private long reportsWithoutEcho;

    private long detourCount;
    private long answeredProbe;
    private long roundsWithoutReply;
    private int attempts;

    private volatile Optional<Detour> detour = Optional.empty();
    private volatile long boot;
    private volatile int weakLinks;

    /// The rounds spent relaying since the link last worked for the whole hold-down time.
    private volatile long relayedRounds;

    PeerLink(NodeId member, LinkTimeouts timeouts) {
        this.member = member;
        this.timeouts = timeouts;
    }

    NodeId member() {
        return member;
    }

    Optional<Detour> detour() {
        return detour;
    }

    /// Returns whether `boot` is that of the member's latest known process.
    boolean isFrom(long boot) {
        return this.boot == boot;
    }

    /// Returns the number of weak links that the member last reported.
    int weakLinks() {
        return weakLinks;
    }

    boolean isConnected() {
        return isConnected;
    }

    /// Returns whether the direct link works in both directions.
    boolean works() {
        return isConnected && roundsWithoutEcho < timeouts.silent();
    }

    /// Returns whether the member's reports keep arriving although nothing reaches it.
    boolean isOneWay() {
        return Math.min(reportsWithoutEcho, Math.min(roundsWithoutEcho, roundsWithoutReply)) >= timeouts.oneWay();
    }

    /// Returns whether the link is relayed now, or was broken within the hold-down time.
    boolean isWeak() {
        return detour.isPresent() || relayedRounds >= timeouts.reconnect();
    }

    /// Describes the link if it is relayed, and has been for longer than reconnecting takes.
    Optional<BrokenLink> broken() {
        return relayedRounds < timeouts.reconnect() ? Optional.empty() : relayed();
    }

    Optional<BrokenLink> relayed() {
        return detour.map(current -> new BrokenLink(member, current.path.relays()));
    }

    /// Returns the echo for the next report to the member.
    long echo() {
        return echo;
    }

    /// Returns the member's path to `target`, provided that this node reaches the member directly.
    Optional<RelayPath> offer(NodeId target) {
        return report == null || !works() ? Optional.empty() : report.reach().path(member, target);
    }

    /// Returns the path to probe next. Candidates take turns, because a report may be out of date.
    Optional<RelayPath> nextOf(List<RelayPath> candidates) {
        attempts = candidates.isEmpty() ? 0 : attempts % candidates.size() + 1;
        return attempts == 0 ? Optional.empty() : Optional.of(candidates.get(attempts - 1));
    }

    void connected() {
        isConnected = true;
        report = null;
        echoed();
    }

    void lost() {
        isConnected = false;
        reportsWithoutEcho = 0;
    }

    /// Records a report that arrived on the direct link.
    void reported(LinkReport next) {
        if (report != null && report.echo() != next.echo()) echoed();
        else reportsWithoutEcho++;
        report = next;
        echo++;
        hasReportInRound = true;
        boot = next.boot();
        weakLinks = next.reach().weakLinks();
    }

    /// Records a large message on the direct link. The member's reports may be queued behind such messages for
    /// seconds.
    void bulkReceived() {
        if (!hasBulkInRound) hasBulkInRound = true;
    }

    private void echoed() {
        roundsWithoutEcho = 0;
        reportsWithoutEcho = 0;
        attempts = 0;
        if (isConnected) detour = Optional.empty();
    }

    /// Records the member's reply to the probe that this node sent along `path` in the round `probe`.
    void replied(RelayPath path, long probe, LinkReport reply) {
        var current = detour.filter(known -> known.boot == reply.boot());
        if (works()
                || probe < answeredProbe
                || (current.isPresent() && !current.get().path.equals(path))) return;
        if (current.isEmpty()) detourCount++;
        detour = Optional.of(new Detour(detourCount, path, reply.boot(), reply.round()));
        boot = reply.boot();
        weakLinks = reply.reach().weakLinks();
        answeredProbe = probe;
        roundsWithoutReply = 0;
        attempts = 0;
    }

    /// Drops the relay path if it begins with `relay`, which is disconnected from this node or the member.
    void relayLost(NodeId relay) {
        if (detour.isPresent() && detour.get().path.relays().getFirst().equals(relay)) detour = Optional.empty();
    }

    void nextRound() {
        if (hasBulkInRound && !hasReportInRound && works()) {
            echo++;
            roundsWithoutEcho = 0;
        }
        hasBulkInRound = false;
        hasReportInRound = false;
        roundsWithoutEcho++;
        roundsWithoutReply++;
        if (roundsWithoutReply > timeouts.silent()) detour = Optional.empty();
        long relayed = relayedRounds + (detour.isPresent() ? 1 : 0);
        relayedRounds = roundsWithoutReply > timeouts.holdDown() ? 0 : relayed;
    }
}
