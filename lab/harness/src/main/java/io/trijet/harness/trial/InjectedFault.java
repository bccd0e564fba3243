// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.trial;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.fault.Injection;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/// A fault that a trial has injected: the affected nodes, the shards that they led and in which terms, and the time by
/// this machine's wall and monotonic clocks. Owned by the trial's thread.
public final class InjectedFault {
    private final String what;
    private final List<NodePlan> nodes;
    private final SortedMap<String, Long> led;
    private final Injection injection;
    private final long atNanos;
    private final long atMillis;
    private Optional<Boolean> hadEffect = Optional.empty();
    private long healedNanos;

    InjectedFault(String what, List<NodePlan> nodes, SortedMap<String, Long> led, Injection injection, long atNanos) {
        this.what = what;
        this.nodes = nodes;
        this.led = led;
        this.injection = injection;
        this.atNanos = atNanos;
        atMillis = System.currentTimeMillis() - millisUntil(System.nanoTime());
    }

    public String what() {
        return what;
    }

    /// Returns the affected node, or the first if there are several.
    public NodePlan node() {
        return nodes.getFirst();
    }

    public List<NodePlan> nodes() {
        return nodes;
    }

    public SortedMap<String, Long> led() {
        return led;
    }

    public long atNanos() {
        return atNanos;
    }

    public long atMillis() {
        return atMillis;
    }

    public long healedNanos() {
        return healedNanos;
    }

    /// Returns the time from the fault's injection to `nanos`.
    public long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
    }

    /// Returns whether the fault had its intended effect. The result is computed once and cached, because it cannot
    /// be checked after the fault is healed.
    public boolean hadEffect() throws ClusterException, IOException, InterruptedException {
        if (hadEffect.isEmpty()) hadEffect = Optional.of(injection.hadEffect().holds());
        return hadEffect.get();
    }

    void heal() throws ClusterException, IOException, InterruptedException {
        hadEffect();
        injection.heal().run();
        healedNanos = System.nanoTime();
    }
}
