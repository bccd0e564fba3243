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
/// - `safe`: the first record of its term became safe; from then on it acknowledges.
/// - `routed`: the last of the other responding nodes learned the new leader.
public record SwitchTimes(Map<Step, Long> millis) {
    public static final SwitchTimes NONE = new SwitchTimes(Map.of());

    /// Steps of a switch in the order in which they follow, each with the name of the phase that it ends.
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

    /// One node's own account of one shard.
    public record Account(String node, ShardReport shard) {}

    /// Change of leader to be timed: away from `from`, to the leader of `term`, not before `sinceMillis`.
    public record Switch(String from, long term, long sinceMillis) {}

    /// Merges in the nodes' current reports. Nodes drop old changes, so an earlier reading may have more.
    public SwitchTimes and(Switch wanted, List<Account> accounts) {
        var times = new TreeMap<>(millis);
        for (var account : accounts) for (var change : account.shard().changes()) note(times, wanted, change);
        for (var account : accounts) {
            // The node that failed follows when it is back, which is no part of the outage.
            boolean isFailed = account.node().equals(wanted.from());
            if (!isFailed) noteRoute(times, wanted, account.shard().changes());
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

    /// One that missed the new leader too, or began anew, follows once more: that is no part of this switch.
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

    /// How long each phase took, in the order in which they follow: each from the end of the one before it that
    /// was seen, the first from `faultMillis` if that is known.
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
