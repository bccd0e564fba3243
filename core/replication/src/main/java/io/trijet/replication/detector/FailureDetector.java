// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import io.trijet.consensus.TimeoutScale;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.replication.LeaderClaim;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.MemberHealth.State;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.wire.ClusterFingerprint;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The failure detector of a node: tracks which of the other members are alive. One per node.
///
/// Owned by the lane `node`; `health` and `all` read a published snapshot and may be called from any thread. Members
/// send each other a heartbeat every 100 ms; silence and lost connections make them SUSPECT, then DOWN (`HealthRule`).
/// Time during which this node was itself paused does not count against the others, and a member that was silent but
/// not dead gets a longer timeout from then on (`TimeoutScale`).
public final class FailureDetector {
    /// The network channel of the heartbeats.
    public static final String CHANNEL = "node";

    private static final String STOPPED_SOON = "it is about to shut down";
    private static final Logger log = LoggerFactory.getLogger(FailureDetector.class);
    private static final MemorySegment NOTHING = MemorySegment.ofArray(new byte[0]);

    private final Membership membership;
    private final DetectorConfig config;
    private final Environment environment;
    private final Lane lane;
    private final LaneLags laneLags;
    private final int fingerprint;
    private final long boot;
    private final SequencedMap<NodeId, Watched> watched = new LinkedHashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final TreeMap<String, String> troubles = new TreeMap<>();
    private final TreeMap<String, String> unfit = new TreeMap<>();
    private final List<Runnable> afterCheck = new ArrayList<>();
    private final Set<NodeId> oneWay = ConcurrentHashMap.newKeySet();
    private volatile SequencedMap<NodeId, MemberHealth> healthByMember = Collections.emptySortedMap();
    private volatile Map<NodeId, List<LeaderClaim>> claims = Map.of();
    private volatile Map<NodeId, String> yielding = Map.of();
    private volatile Supplier<List<LeaderClaim>> ownClaims = List::of;
    private long lagNanos;
    private long sequence;
    private long heartbeatCount = Long.MIN_VALUE;
    private NodeHeartbeat.Intent intent = NodeHeartbeat.Intent.STAYS;

    public FailureDetector(Membership membership, DetectorConfig config, Environment environment) {
        this.membership = membership;
        this.config = config;
        this.environment = environment;
        laneLags = new LaneLags(environment.meter());
        this.lane = environment.lanes().apply(CHANNEL);
        this.fingerprint = ClusterFingerprint.of(membership.clusterId(), CHANNEL);
        this.boot = environment.randomness().nextLong();
        long now = environment.clock().nanos();
        for (var member : membership.others())
            watched.put(member, new Watched(now, config.down().toNanos()));
        publish();
    }

    /// Starts sending heartbeats and monitoring the other members. Call once, from any thread.
    public void start() {
        environment.network().onReceive(CHANNEL, lane, new Incoming());
        lane.post(() -> {
            long now = environment.clock().nanos();
            watched.values().forEach(member -> member.lastContactNanos = now);
            tick(now);
        });
    }

    /// Returns the health of a member. This node is ALIVE unless its disk or an event loop is stalled. A removed or
    /// unknown member is DOWN, with the current time as its last contact. Thread-safe.
    public MemberHealth health(NodeId member) {
        var known = healthByMember.get(member);
        if (known != null) return known;
        long now = environment.clock().nanos();
        return new MemberHealth(State.DOWN, "it is not a member of the cluster", now);
    }

    /// Updates the monitored members (see `Membership.update`). Thread-safe.
    public void updateMembers(List<Optional<NodeId>> numbered, NodeId leader) {
        lane.post(() -> {
            membership.update(numbered, leader);
            long now = environment.clock().nanos();
            var others = membership.others();
            watched.keySet().removeIf(member -> !others.contains(member));
            oneWay.retainAll(others);
            for (var member : others)
                watched.computeIfAbsent(
                        member, _ -> new Watched(now, config.down().toNanos()));
            publish();
        });
    }

    /// Returns the health of all members including this node, in member order. Thread-safe.
    public SequencedMap<NodeId, MemberHealth> all() {
        return healthByMember;
    }

    /// Returns the leaders that `member` last reported, indexed by shard number; empty unless the member is ALIVE.
    /// Thread-safe.
    public List<LeaderClaim> claims(NodeId member) {
        return claims.getOrDefault(member, List.of());
    }

    /// Returns true if the member, which may be this node, should leave all leadership to others because it is
    /// about to shut down or is unfit to lead. Thread-safe.
    public boolean yields(NodeId member) {
        return yielding.containsKey(member);
    }

    /// Returns the human-readable reason why the member yields leadership; empty if it does not. Thread-safe.
    public String whyYields(NodeId member) {
        return yielding.getOrDefault(member, "");
    }

    /// Sets the supplier of this node's view of each shard's leader, which is sent to the other members. `leads` is
    /// called on the `node` lane for each heartbeat.
    public void claim(Supplier<List<LeaderClaim>> leads) {
        ownClaims = leads;
    }

    /// Registers a listener that is called whenever a member's health, or the reason for it, changes. The listener
    /// runs on the given lane (single-threaded executor). Thread-safe.
    public void onChange(Lane target, Listener listener) {
        lane.post(() -> subscriptions.add(new Subscription(target, listener)));
    }

    /// Registers a task that runs on the lane `node` after each health check, twice per heartbeat, until this node
    /// shuts down. Thread-safe.
    public void afterCheck(Runnable task) {
        lane.post(() -> afterCheck.add(task));
    }

    /// Sets whether a member that is heard receives nothing from this node, which makes it DOWN. Must be called on
    /// the lane `node`.
    public void setOneWay(NodeId member, boolean isOneWay) {
        if (isOneWay) oneWay.add(member);
        else oneWay.remove(member);
    }

    /// Returns whether the member is heard, but receives nothing from this node. Thread-safe.
    public boolean isOneWay(NodeId member) {
        return oneWay.contains(member);
    }

    /// Returns how late the last health check started. Must be called on the lane `node`.
    public long lagNanos() {
        return lagNanos;
    }

    public LaneLags laneLags() {
        return laneLags;
    }

    /// Sets or clears a problem of this node, such as a stalled disk. `source` names the reporting component, and
    /// an empty `trouble` means that it has recovered. While any problem is set, the other members consider this
    /// node SUSPECT. Thread-safe.
    public void report(String source, Optional<String> trouble) {
        lane.post(() -> {
            if (trouble.isPresent()) troubles.put(source, trouble.get());
            else troubles.remove(source);
            publish();
        });
    }

    /// Sets or clears a reason why this node should not lead, such as a full disk. `source` names the reporting
    /// component. While any reason is set, the node gives up leadership of all shards but continues its other work.
    /// The other members are notified at once, so that they start no transfer to it. Thread-safe.
    public void yieldWhile(String source, Optional<String> why) {
        lane.post(() -> {
            var before = reported();
            if (why.isPresent()) unfit.put(source, why.get());
            else unfit.remove(source);
            publish();
            if (before == NodeHeartbeat.Intent.STAYS && reported() != before && sequence > 0) sendHeartbeat();
        });
    }

    /// Notifies the other members that this node yields all leadership until it restarts, because it is about to
    /// shut down. It continues its other work. Thread-safe.
    public void yieldLeads() {
        intend(NodeHeartbeat.Intent.YIELDS);
    }

    /// Withdraws the announcement that this node gives up all leadership (`yieldLeads`). Called if no other node
    /// could take over. Thread-safe.
    public void cancelYield() {
        intend(NodeHeartbeat.Intent.STAYS);
    }

    /// Notifies the other members that this node is shutting down, so that it is DOWN immediately. Nothing is sent
    /// afterwards. Thread-safe.
    public void leave() {
        intend(NodeHeartbeat.Intent.LEAVES);
    }

    private void intend(NodeHeartbeat.Intent next) {
        lane.post(() -> {
            if (intent == NodeHeartbeat.Intent.LEAVES) return;
            intent = next;
            publish();
            sendHeartbeat();
        });
    }

    private void tick(long dueNanos) {
        long now = environment.clock().nanos();
        long late = now - dueNanos;
        lagNanos = late;
        laneLags.report("detector", late);
        if (intent == NodeHeartbeat.Intent.LEAVES) return;
        for (var member : watched.values()) member.pausedNanos += late;
        heartbeatIfDue(now);
        updateHealth(now);
        publish();
        afterCheck.forEach(Runnable::run);
        long next =
                HeartbeatSchedule.after(now, Duration.ofNanos(config.heartbeat().toNanos() / 2));
        lane.at(next, () -> tick(next));
    }

    private void heartbeatIfDue(long now) {
        long count = HeartbeatSchedule.count(now, config.heartbeat());
        if (count == heartbeatCount) return;
        heartbeatCount = count;
        sendHeartbeat();
    }

    private void sendHeartbeat() {
        sequence++;
        var leads = ownClaims.get().stream()
                .map(claim -> new NodeHeartbeat.Lead(
                        claim.term(), claim.leader().map(this::reported).orElse(NodeHeartbeat.NOBODY)))
                .toList();
        var heartbeat = new NodeHeartbeat(
                reported(), membership.numberOf(membership.self()), fingerprint, boot, sequence, leads, trouble());
        var bytes = heartbeat.encode();
        for (var member : watched.keySet()) environment.network().send(member, CHANNEL, bytes, NOTHING);
    }

    private int reported(NodeId leader) {
        int number = membership.numberOf(leader);
        return number < 0 ? NodeHeartbeat.NOBODY : number;
    }

    private NodeHeartbeat.Intent reported() {
        return intent == NodeHeartbeat.Intent.STAYS && !unfit.isEmpty() ? NodeHeartbeat.Intent.YIELDS : intent;
    }

    private String trouble() {
        return troubles.isEmpty() ? "" : troubles.firstEntry().getValue();
    }

    private void updateHealth(long now) {
        boolean hasChanged = false;
        for (var entry : watched.entrySet()) {
            var member = entry.getValue();
            var judgement = HealthRule.evaluate(
                    member.signs(now, isOneWay(entry.getKey())), config, member.timeoutScale.factor());
            boolean isDownStill =
                    judgement.state() == State.DOWN && member.judgement.state() == State.DOWN && !member.hasLeft();
            // A member that stays DOWN keeps its first reason, which is the most informative.
            if (isDownStill || judgement.equals(member.judgement)) continue;
            var before = member.judgement;
            member.judgement = judgement;
            hasChanged = true;
            announce(entry.getKey(), before.state(), judgement, member);
        }
        if (hasChanged) publish();
    }

    private void announce(NodeId member, State before, HealthRule.Judgement judgement, Watched about) {
        var state = judgement.state();
        if (state != before) {
            log.info(
                    "member={} state={} was={} reason=\"{}\" node={}",
                    member,
                    state,
                    before,
                    judgement.reason(),
                    membership.self());
            if (state == State.SUSPECT) environment.meter().add(ReplicationMetric.SUSPECTED, 1);
            if (state == State.DOWN) environment.meter().add(ReplicationMetric.DECLARED_DOWN, 1);
        }
        var health = new MemberHealth(state, judgement.reason(), about.lastContactNanos);
        for (var subscription : subscriptions)
            subscription.lane().post(() -> subscription.listener().changed(member, health));
    }

    private void publish() {
        var next = new LinkedHashMap<NodeId, MemberHealth>();
        for (var member : membership.members()) {
            var about = watched.get(member);
            if (about == null) next.put(member, own());
            else
                next.put(
                        member,
                        new MemberHealth(about.judgement.state(), about.judgement.reason(), about.lastContactNanos));
        }
        healthByMember = Collections.unmodifiableSequencedMap(next);
        var reportedClaims = new HashMap<NodeId, List<LeaderClaim>>();
        watched.forEach((member, about) -> {
            if (about.judgement.state() == State.ALIVE) reportedClaims.put(member, about.claims);
        });
        claims = reportedClaims;
        var yieldReasons = new HashMap<NodeId, String>();
        if (reported() == NodeHeartbeat.Intent.YIELDS)
            yieldReasons.put(
                    membership.self(),
                    unfit.isEmpty() ? STOPPED_SOON : unfit.firstEntry().getValue());
        watched.forEach((member, about) -> {
            if (about.intent == NodeHeartbeat.Intent.YIELDS)
                yieldReasons.put(member, STOPPED_SOON + ", or unfit to lead");
        });
        yielding = Map.copyOf(yieldReasons);
    }

    private List<LeaderClaim> claims(NodeHeartbeat heartbeat) {
        return heartbeat.leads().stream()
                .map(lead -> new LeaderClaim(lead.term(), membership.member(lead.leader())))
                .toList();
    }

    private MemberHealth own() {
        long now = environment.clock().nanos();
        return troubles.isEmpty()
                ? new MemberHealth(State.ALIVE, "this node", now)
                : new MemberHealth(State.SUSPECT, trouble(), now);
    }

    /// Receives changes of a member's health.
    public interface Listener {
        void changed(NodeId member, MemberHealth health);
    }

    private record Subscription(Lane lane, Listener listener) {}

    /// Observations of one member.
    private static final class Watched {
        long lastContactNanos;
        long pausedNanos;
        long brokenNanos;
        boolean broken;
        boolean hasHeartbeat;
        NodeHeartbeat.Intent intent = NodeHeartbeat.Intent.STAYS;
        long boot;
        long sequence;
        String trouble = "";
        List<LeaderClaim> claims = List.of();
        HealthRule.Judgement judgement = new HealthRule.Judgement(State.SUSPECT, "never heard");

        private final TimeoutScale timeoutScale;
        private final long downNanos;

        Watched(long now, long downNanos) {
            lastContactNanos = now;
            this.downNanos = downNanos;
            timeoutScale = new TimeoutScale(downNanos);
        }

        HealthRule.Signs signs(long now, boolean isOneWay) {
            long silent = silentNanos(now);
            long brokenFor = broken ? Math.max(0, now - brokenNanos) : -1;
            return new HealthRule.Signs(hasHeartbeat, hasLeft(), silent, brokenFor, trouble, isOneWay);
        }

        private long silentNanos(long now) {
            return Math.max(0, now - lastContactNanos - pausedNanos);
        }

        boolean hasLeft() {
            return intent == NodeHeartbeat.Intent.LEAVES;
        }

        /// Records a heartbeat. Returns false, and ignores it, unless it is newer than those already received.
        boolean receive(NodeHeartbeat heartbeat, long now) {
            boolean late = hasHeartbeat && heartbeat.boot() == boot && heartbeat.sequence() <= sequence;
            if (late) return false;
            // The process and the connection are unchanged, so the member was alive throughout the silence.
            if (hasHeartbeat && heartbeat.boot() == boot && !broken)
                timeoutScale.silenceEnded(silentNanos(now), downNanos, now);
            boot = heartbeat.boot();
            sequence = heartbeat.sequence();
            hasHeartbeat = true;
            lastContactNanos = now;
            pausedNanos = 0;
            broken = false;
            intent = heartbeat.intent();
            trouble = heartbeat.trouble();
            return true;
        }
    }

    private final class Incoming implements Network.Receiver {
        @Override
        public void received(NodeId from, MemorySegment message) {
            var member = watched.get(from);
            var heartbeat = NodeHeartbeat.decode(message);
            if (member == null || heartbeat.isEmpty()) {
                environment
                        .meter()
                        .add(member == null ? ReplicationMetric.UNKNOWN_NODE : ReplicationMetric.MALFORMED, 1);
            } else if (heartbeat.get().fingerprint() != fingerprint) {
                environment.meter().add(ReplicationMetric.FOREIGN_CLUSTER, 1);
            } else if (heartbeat.get().sender() != membership.numberOf(from)) {
                environment.meter().add(ReplicationMetric.UNKNOWN_NODE, 1);
            } else {
                long now = environment.clock().nanos();
                var before = member.intent;
                if (member.receive(heartbeat.get(), now)) {
                    member.claims = claims(heartbeat.get());
                    updateHealth(now);
                    if (member.intent != before) publish();
                }
            }
        }

        @Override
        public void lost(NodeId member) {
            var about = watched.get(member);
            if (about == null || about.broken) return;
            long now = environment.clock().nanos();
            about.broken = true;
            about.brokenNanos = now;
            updateHealth(now);
        }
    }
}
