// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.ReplicationReport.Change;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The times at which the steps of a leader change were reached, in milliseconds of this machine's wall clock, as the
/// nodes report them (`changes` in `/v1/replication`). Pure. Steps that no node reported are absent, never estimated.
///
/// - `detected`: the first node noticed that its leader was gone.
/// - `elected`: the new leader was elected.
/// - `safe`: the first record of its term was committed; from then on it acknowledges.
/// - `routed`: the last of the other responding nodes learned the new leader.
public record SwitchTimes(Map<Step, Long> millis) {
    public static final SwitchTimes NONE = new SwitchTimes(Map.of());

    /// The milestones of a leader change, in order. Each holds the name under which the time since the previous
    /// milestone is reported.
    enum Step {
        DETECTED("detectMillis"),
        ELECTED("electMillis"),
        SAFE("catchUpMillis"),
        ROUTED("publishRouteMillis");

        private final String phase;

        Step(String phase) {
            this.phase = phase;
        }
    }

    /// One node's report on one shard.
    public record NodeShardReport(String node, ShardReport shard) {}

    /// Identifies the leader change to measure. `from` is the old leader, and `term` is the new leader's term.
    /// Events before `sinceMillis` are ignored.
    public record Switch(String from, long term, long sinceMillis) {}

    /// Returns a copy updated with the leader change's event times from the nodes' latest reports. Times recorded
    /// earlier are kept, because a node reports only its most recent events.
    public SwitchTimes and(Switch wanted, List<NodeShardReport> reports) {
        var times = new TreeMap<>(millis);
        for (var report : reports) for (var change : report.shard().changes()) note(times, wanted, change);
        for (var report : reports) {
            // The failed node becomes a follower only when it returns, which is not part of the outage.
            boolean isFailed = report.node().equals(wanted.from());
            if (!isFailed) noteRoute(times, wanted, report.shard().changes());
        }
        return new SwitchTimes(times);
    }

    private static void note(Map<Step, Long> times, Switch wanted, Change change) {
        long at = change.atMillis();
        if (at < wanted.sinceMillis() || change.term() > wanted.term()) return;
        if (change.change().equals("leaderless")) times.merge(Step.DETECTED, at, Math::min);
        if (change.is("leads", wanted.term())) times.put(Step.ELECTED, at);
        if (change.is("safe", wanted.term())) times.put(Step.SAFE, at);
    }

    /// Records the time at which a node first followed the new leader. Ignores later events, such as following
    /// again after a restart or after losing contact with that leader.
    private static void noteRoute(Map<Step, Long> times, Switch wanted, List<Change> changes) {
        long electedMillis = times.getOrDefault(Step.ELECTED, Long.MAX_VALUE);
        for (var change : changes) {
            if (change.change().equals("leaderless") && change.atMillis() > electedMillis) return;
            if (!change.is("follows", wanted.term()) || change.atMillis() < wanted.sinceMillis()) continue;
            times.merge(Step.ROUTED, change.atMillis(), Math::max);
            return;
        }
    }

    public OptionalLong safe() {
        var at = millis.get(Step.SAFE);
        return at == null ? OptionalLong.empty() : OptionalLong.of(at);
    }

    /// Returns the duration of each observed phase of the leader change, in order. The first phase is measured from
    /// the time of the fault, and is omitted if that time is unknown.
    public Map<String, Long> phases(OptionalLong faultMillis) {
        var phases = new LinkedHashMap<String, Long>();
        var begin = faultMillis;
        for (var step : Step.values()) {
            var end = millis.get(step);
            if (end == null) continue;
            if (begin.isPresent()) phases.put(step.phase, Math.max(0, end - begin.getAsLong()));
            begin = OptionalLong.of(end);
        }
        return phases;
    }
}
