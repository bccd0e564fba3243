// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.environment.NodeId;
import io.trijet.shard.state.SettingsTable;
import io.trijet.simulation.checker.Allowance;
import io.trijet.storage.Retention;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Computes what the cluster is allowed to delete at each point in time, while files, settings and nodes change. It
/// reads the files and the replicated settings directly, and never relies on a node's interpretation of them.
///
/// The allowance follows from the largest value on any node. A decrease applies immediately. An increase is binding
/// once every running node has it in its log.
final class EntitlementWatcher {
    private static final long POLL_NANOS = 20 * RunPlan.MILLI;
    /// The longest time that a report from a node's previous process can be in flight.
    private static final long LATE_NANOS = 3 * RunPlan.SECOND;

    private final SimulatedCluster cluster;
    /// The settings that a node may still act on, by version.
    private final TreeMap<Long, SettingsTable> tables = new TreeMap<>();
    private final Map<NodeId, Files> files = new HashMap<>();
    private final List<Allowance.Period> periods = new ArrayList<>();
    private List<Observed> observed = List.of();
    private long previousPollNanos;

    /// The state of one machine on which the allowance depends. It rarely changes between polls.
    private record Observed(
            Optional<SettingsTable> settings,
            Optional<NodeList> nodes,
            boolean isAbsent,
            Retention.Limits file,
            boolean isFileSettled) {}

    /// One machine's configuration file, in effect since `sinceNanos`, and all its versions that the cluster may
    /// still apply.
    private static final class Files {
        final Set<Retention.Limits> possible = new HashSet<>();
        Retention.Limits current;
        long sinceNanos;

        Files(Retention.Limits first) {
            current = first;
        }
    }

    EntitlementWatcher(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        var faults = cluster.plan().faults();
        if (faults.contains(Fault.OTHER_FILES) || faults.contains(Fault.EDIT_SETTINGS))
            cluster.world().observe(POLL_NANOS, this::poll);
    }

    /// Returns the history of what retention was allowed to delete.
    Allowance allowance() {
        var plan = cluster.plan();
        var constant = plan.keeping().allowance(plan);
        return periods.isEmpty() ? constant : constant.with(periods);
    }

    /// Returns the cluster's retention limits once all changes have propagated.
    Retention.Limits settled() {
        var table = cluster.leader()
                .flatMap(SimulatedMember::broker)
                .orElseThrow()
                .catalog()
                .settings();
        var all = cluster.members().stream()
                .map(member -> inEffect(fileOf(member), member.id(), table))
                .toList();
        return new Retention.Limits(
                all.stream()
                        .map(Retention.Limits::keep)
                        .max(Comparator.naturalOrder())
                        .orElseThrow(),
                all.stream().mapToLong(Retention.Limits::maxBytes).max().orElseThrow(),
                Retention.Limits.DEFAULT.earlyPercent(),
                Retention.Limits.DEFAULT.rejectPercent());
    }

    private void poll() {
        var now = new ArrayList<Observed>();
        for (var member : cluster.members()) now.add(observe(member));
        if (!now.equals(observed)) update();
        observed = now;
        previousPollNanos = cluster.world().nanos();
    }

    private void update() {

        var running = cluster.members().stream()
                .flatMap(member -> member.broker().stream())
                .toList();
        updateSettings(running);
        cluster.members().forEach(this::updateFile);
        if (running.isEmpty()) return;
        var binding = cluster.members().stream()
                .filter(member -> !member.isAbsent())
                .map(SimulatedMember::id)
                .filter(node -> running.stream().allMatch(broker -> isListed(node, broker)))
                .toList();
        entitle(
                min(binding, Retention.Limits::maxBytes),
                min(binding, limits -> limits.keep().toNanos()));
    }

    private static boolean isListed(NodeId node, BrokerNode broker) {
        return broker.config().members().stream()
                .anyMatch(member -> member.node().equals(node));
    }

    /// Updates the settings versions that may be in use. Only running nodes count, because a restarted node must
    /// load the current settings before it deletes anything.
    private void updateSettings(List<BrokerNode> running) {
        long floor = tables.isEmpty() ? 0 : tables.firstKey();
        var shown = running.stream().map(broker -> broker.catalog().settings()).toList();
        for (var table : shown) if (table.version() >= floor) tables.put(table.version(), table);
        shown.stream()
                .mapToLong(SettingsTable::version)
                .min()
                .ifPresent(oldest -> tables.headMap(oldest).clear());
    }

    private Observed observe(SimulatedMember member) {
        var file = fileOf(member);
        var known = files.computeIfAbsent(member.id(), _ -> new Files(file));
        long now = cluster.world().nanos();
        if (!file.equals(known.current) || !member.isServing()) known.sinceNanos = now;
        known.current = file;
        return new Observed(
                member.broker().map(broker -> broker.catalog().settings()),
                member.broker().map(BrokerNode::nodeList),
                member.isAbsent(),
                file,
                isSettled(known));
    }

    private boolean isSettled(Files known) {
        return cluster.world().nanos() - known.sinceNanos > LATE_NANOS;
    }

    private void updateFile(SimulatedMember member) {
        var known = Objects.requireNonNull(files.get(member.id()));
        var file = known.current;
        boolean isRecorded = cluster.members().size() == 1
                || tables.values().stream()
                        .allMatch(table -> recorded(member.id(), table).equals(List.of(file)));
        if (isRecorded && isSettled(known)) known.possible.clear();
        known.possible.add(file);
    }

    private static Retention.Limits fileOf(SimulatedMember member) {
        return member.config().live().first().retention();
    }

    /// Returns the limits of the node's file as recorded in the log, or an empty list if none are recorded.
    private static List<Retention.Limits> recorded(NodeId node, SettingsTable table) {
        var text = table.of(ClusterRetention.FILES_SCOPE).get(node.name());
        if (text == null) return List.of();
        var values = new HashMap<String, String>();
        for (var pair : text.split(" ", -1))
            values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        return List.of(ConfigurationFiles.changed(Retention.Limits.DEFAULT, values));
    }

    private static Retention.Limits inEffect(Retention.Limits file, NodeId node, SettingsTable table) {
        var changes = table.changesOf(node);
        return ConfigurationFiles.changed(ConfigurationFiles.changed(file, changes.cluster()), changes.node());
    }

    /// Returns a lower bound for the largest `value` among the given nodes.
    private long min(List<NodeId> nodes, ToLongFunction<Retention.Limits> value) {
        return tables.values().stream()
                .mapToLong(table -> nodes.stream()
                        .mapToLong(node -> min(node, table, value))
                        .max()
                        .orElse(0))
                .min()
                .orElse(0);
    }

    private long min(NodeId node, SettingsTable table, ToLongFunction<Retention.Limits> value) {
        var possible = new ArrayList<>(recorded(node, table));
        possible.addAll(Objects.requireNonNull(files.get(node)).possible);
        return possible.stream()
                .map(file -> inEffect(file, node, table))
                .mapToLong(value)
                .min()
                .orElse(0);
    }

    private void entitle(long maxBytes, long keepNanos) {
        var plan = cluster.plan();
        long judgedNanos = RetentionPlan.minDeletableAge(plan, keepNanos);
        if (!periods.isEmpty()) {
            var last = periods.getLast();
            if (last.maxBytes() == maxBytes && last.keepNanos() == judgedNanos) return;
            periods.set(periods.size() - 1, last.until(cluster.world().nanos()));
        }
        long from = periods.isEmpty() ? 0 : previousPollNanos;
        periods.add(new Allowance.Period(from, Long.MAX_VALUE, maxBytes, judgedNanos));
    }
}
