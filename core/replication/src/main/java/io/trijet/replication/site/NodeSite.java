// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.Sites;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.link.NodeLinks;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The zones of the cluster's nodes and the speed of this node, shared by all its shards (`raft`). One per node.
///
/// Runs on the lane `node`; any thread may call it. A node's zone is the one in its configuration, or else its rack in
/// the node list.
public final class NodeSite implements Sites {
    /// The marker file in the data directory that exists while an operator has relaxed `ack-zones = 2` on this
    /// node.
    private static final String RELAXED_FILE = "ONE-ZONE";

    private static final String RELAXED_WARNING = "ack-zones = 2 is relaxed on this node, so messages may be stored in"
            + " only one zone: run 'trijet zone enforce' once another zone is in sync";
    private static final Logger LOG = LoggerFactory.getLogger(NodeSite.class);

    private static final int HEARTBEATS_IN_A_ROUND = 5;
    private static final int FRESH_ROUNDS = 4;

    /// The inputs of a `NodeSite`. `settings` supplies this node's settings, and `racks` returns a node's rack from
    /// the cluster's node list. Both are queried on each use.
    public record Sources(
            NodeId self, Supplier<SiteSettings> settings, Function<NodeId, String> racks, Duration heartbeat) {}

    private final Sources sources;
    private final FailureDetector detector;
    private final NodeLinks links;
    private final Environment environment;
    private final Lane lane;
    private final PeerReports reports;
    private final SlowNodeWatch slowness;
    private final long roundNanos;
    private long evaluatedNanos;
    private boolean mayLead = true;
    private volatile boolean isRelaxed;

    public NodeSite(
            Sources sources, FailureDetector detector, NodeLinks links, FeatureLevel level, Environment environment)
            throws IOException {
        this.sources = sources;
        this.detector = detector;
        this.links = links;
        this.environment = environment;
        lane = environment.lanes().apply(FailureDetector.CHANNEL);
        slowness = new SlowNodeWatch(detector, environment);
        roundNanos = sources.heartbeat.toNanos() * HEARTBEATS_IN_A_ROUND;
        reports = new PeerReports(
                environment,
                Duration.ofNanos(FRESH_ROUNDS * roundNanos),
                () -> slowness.standing(settings().zone()),
                () -> isRelaxed() && level.current() >= FeatureLevel.ACCOUNTS);
        evaluatedNanos = environment.clock().nanos() - roundNanos;
        isRelaxed = environment.disk().exists(RELAXED_FILE);
    }

    public void start() {
        reports.start(lane);
        detector.afterCheck(this::check);
        if (isRelaxed()) LOG.warn("why=\"{}\"", RELAXED_WARNING);
    }

    private SiteSettings settings() {
        return sources.settings.get();
    }

    private void check() {
        slowness.lagged(detector.lagNanos());
        long now = environment.clock().nanos();
        if (now - evaluatedNanos < roundNanos) return;
        evaluatedNanos = now;
        var settings = settings();
        if (settings.mayLead() != mayLead)
            detector.yieldWhile(
                    "may-lead", settings.mayLead() ? Optional.empty() : Optional.of("it has may-lead = false"));
        mayLead = settings.mayLead();
        slowness.evaluate(reports.fresh(), settings);
        reports.sendToAll();
        environment.meter().set(ReplicationMetric.ZONES_RELAXED, isRelaxed() ? 1 : 0);
    }

    /// Returns the zone in the member's configuration; empty if it has none, or has not reported it.
    public String configuredZoneOf(NodeId member) {
        return member.equals(sources.self) ? settings().zone() : reports.zoneOf(member);
    }

    @Override
    public String zoneOf(NodeId member) {
        var configured = configuredZoneOf(member);
        return configured.isEmpty() ? sources.racks.apply(member) : configured;
    }

    /// Returns true while `ack-zones = 2` is enforced on this node.
    public boolean needsTwoZones() {
        return settings().needsTwoZones() && !isRelaxed;
    }

    public boolean isRelaxed() {
        return settings().needsTwoZones() && isRelaxed;
    }

    @Override
    public boolean isRelaxedElsewhere() {
        return detector.all().keySet().stream().anyMatch(reports::isRelaxed);
    }

    /// Suspends or restores this node's requirement to store messages in two zones before acknowledging them. The
    /// callback runs on the `node` lane. It receives the disk's error, or an empty value once the change is
    /// durable.
    public void relax(boolean wanted, Consumer<Optional<IOException>> failure) {
        lane.post(() -> {
            try {
                var disk = environment.disk();
                if (wanted)
                    disk.replace(
                            RELAXED_FILE,
                            MemorySegment.ofArray(
                                    "trijet zone enforce deletes this file\n".getBytes(StandardCharsets.UTF_8)));
                else if (disk.exists(RELAXED_FILE)) {
                    CachedReads.blockingStep(() -> disk.delete(RELAXED_FILE));
                    disk.fsyncNames();
                }
                isRelaxed = wanted;
                reports.sendToAll();
                failure.accept(Optional.empty());
            } catch (IOException e) {
                failure.accept(Optional.of(e));
            }
        });
    }

    /// Returns the members of each zone if two zones are required, omitting members whose zone is unknown.
    @Override
    public List<Set<NodeId>> acknowledgingZones() {
        if (!needsTwoZones()) return List.of();
        var zones = new TreeMap<String, Set<NodeId>>();
        for (var member : detector.all().keySet())
            zones.computeIfAbsent(zoneOf(member), _ -> new TreeSet<>()).add(member);
        zones.remove("");
        // An empty list would disable the requirement. There may be no known zone if this node was removed.
        return zones.isEmpty() ? List.of(Set.of()) : List.copyOf(zones.values());
    }

    /// Returns true if a member in another zone has been reachable at some time since this node started.
    public boolean hasMetSecondZone() {
        return reports.reporters().anyMatch(this::isInOtherZone);
    }

    private boolean isInOtherZone(NodeId member) {
        var zone = zoneOf(member);
        return !zone.isEmpty() && !zone.equals(settings().zone());
    }

    /// Returns why a shard must reject messages for lack of a second zone; empty if it can accept them. `keeps`
    /// matches the members that hold its replicas.
    public Optional<NoSecondZone> rejection(Predicate<NodeId> keeps) {
        if (!needsTwoZones()) return Optional.empty();
        var own = settings().zone();
        for (var member : detector.all().entrySet()) {
            var zone = zoneOf(member.getKey());
            boolean isReachable = member.getValue().state() != MemberHealth.State.DOWN;
            if (isReachable && !zone.isEmpty() && !zone.equals(own) && keeps.test(member.getKey()))
                return Optional.empty();
        }
        return Optional.of(new NoSecondZone(own));
    }

    @Override
    public boolean isInLeaderZone(NodeId member) {
        var preferred = settings().leaderZones();
        return preferred.isEmpty() || preferred.contains(zoneOf(member));
    }

    @Override
    public boolean hasBrokenLink() {
        return !links.broken().isEmpty();
    }

    @Override
    public int weakLinksOf(NodeId member) {
        return links.weakLinksOf(member);
    }

    @Override
    public void fsynced(long nanos) {
        slowness.fsynced(nanos);
    }

    /// Returns the warnings that need an operator's attention.
    public List<String> warnings() {
        var warnings = new ArrayList<String>();
        slowness.warning().ifPresent(warnings::add);
        if (isRelaxed()) warnings.add(RELAXED_WARNING);
        if (detector.all().keySet().stream().noneMatch(this::isInLeaderZone)
                && detector.all().values().stream().allMatch(health -> health.state() == MemberHealth.State.ALIVE))
            warnings.add(
                    "no node is in leader-zones " + new TreeSet<>(settings().leaderZones()) + ": correct the names");
        return warnings;
    }
}
