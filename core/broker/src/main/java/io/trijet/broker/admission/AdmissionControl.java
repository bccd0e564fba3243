// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.ReplicationView.VotersView;
import io.trijet.replication.detector.FailureDetector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides after each round of the failure detector whether this node accepts clients (`AdmissionRule`), and notifies
/// its listener. In modes without elections a master may serve alone, so clients are always accepted.
///
/// Owned by the failure detector's lane, except `rejection`. Time during which this node was paused does not
/// count against the other nodes.
public final class AdmissionControl {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionControl.class);

    private final NodeConfig config;
    private final FailureDetector detector;
    private final Environment environment;
    private final Supplier<List<VotersView>> voters;
    private final Lane lane;
    private final long longestStepNanos;
    private final List<Consumer<Optional<AdmissionRejection>>> listeners = new ArrayList<>();
    private AdmissionRule.State state = AdmissionRule.State.AT_START;
    private long evaluatedNanos;
    private long changedNanos;
    private volatile Optional<AdmissionRejection> rejection = Optional.empty();

    /// Creates an instance. `voters` supplies each shard's voters: clients are accepted only while some shard has a
    /// live majority. If the list is empty, a majority of all members is required.
    public AdmissionControl(
            NodeConfig config, FailureDetector detector, Environment environment, Supplier<List<VotersView>> voters) {
        this.voters = voters;
        this.config = config;
        this.detector = detector;
        this.environment = environment;
        lane = environment.lanes().apply(FailureDetector.CHANNEL);
        longestStepNanos = config.settings().detector().heartbeat().toNanos();
    }

    /// Starts the checks. Call once, from any thread, before the failure detector starts.
    public void start() {
        if (!config.electsLeaders()) return;
        lane.post(() -> {
            evaluatedNanos = clock().nanos();
            changedNanos = evaluatedNanos;
        });
        detector.afterCheck(this::evaluate);
    }

    /// Returns the reason why clients are rejected, or empty while they are accepted. Thread-safe.
    public Optional<AdmissionRejection> rejection() {
        return rejection;
    }

    /// Registers a listener, which runs on the lane. It receives the reason when clients must be rejected
    /// (immediately if they already are), and empty when they are accepted again. Thread-safe.
    public void onChange(Consumer<Optional<AdmissionRejection>> listener) {
        lane.post(() -> {
            listeners.add(listener);
            if (!state.areAdmitted()) listener.accept(rejection);
        });
    }

    private void evaluate() {
        long now = clock().nanos();
        long awake = Math.min(now - evaluatedNanos, longestStepNanos);
        evaluatedNanos = now;
        var before = state;
        state = AdmissionRule.next(before, facts(), awake, config.settings().admission());
        rejection = state.rejection();
        if (state.areAdmitted() != before.areAdmitted()) changed(now);
    }

    private void changed(long now) {
        long millis = (now - changedNanos) / 1_000_000;
        changedNanos = now;
        if (state.areAdmitted()) {
            LOG.info("clients=admitted shutMillis={} node={}", millis, config.self());
        } else {
            environment.meter().add(BrokerMetric.DOORS_SHUT, 1);
            LOG.warn(
                    "clients=refused reason=\"{}\" openMillis={} node={}",
                    state.rejection().orElseThrow().message(),
                    millis,
                    config.self());
        }
        listeners.forEach(listener -> listener.accept(rejection));
    }

    /// Collects the inputs of `AdmissionRule`. A suspected member, which is silent or reports that it cannot keep
    /// up, does not count towards the majority.
    private AdmissionRule.Facts facts() {
        var health = ofVoters();
        var own = detector.health(config.self());
        boolean keepsUp = own.state() == MemberHealth.State.ALIVE;
        return new AdmissionRule.Facts(health.size(), alive(health), others(health), keepsUp ? "" : own.reason());
    }

    /// Returns the health of one shard's voters, choosing a shard with a live majority if there is one. During a
    /// membership change, both the old and the new voters need a majority. If no shard qualifies, returns a set of
    /// voters that lacks a majority.
    private SequencedMap<NodeId, MemberHealth> ofVoters() {
        SequencedMap<NodeId, MemberHealth> missed = new TreeMap<>();
        for (var shard : voters.get()) {
            var now = health(shard.now());
            var needed = shard.isChanging() && hasMajority(now) ? health(shard.next()) : now;
            if (hasMajority(needed)) return needed;
            missed = needed;
        }
        return missed.isEmpty() ? detector.all() : missed;
    }

    private SequencedMap<NodeId, MemberHealth> health(Set<NodeId> counting) {
        var found = new TreeMap<NodeId, MemberHealth>();
        for (var node : counting) found.put(node, detector.health(node));
        return found;
    }

    private boolean hasMajority(SequencedMap<NodeId, MemberHealth> health) {
        return alive(health) > health.size() / 2;
    }

    private int alive(SequencedMap<NodeId, MemberHealth> health) {
        int alive = 0;
        for (var entry : health.entrySet()) {
            boolean isSelf = entry.getKey().equals(config.self());
            if (isSelf || entry.getValue().state() == MemberHealth.State.ALIVE) alive++;
        }
        return alive;
    }

    private static String others(SequencedMap<NodeId, MemberHealth> health) {
        var text = new StringJoiner(", ");
        health.forEach((node, state) -> {
            if (state.state() != MemberHealth.State.ALIVE)
                text.add(node + " is " + state.state() + " (" + state.reason() + ")");
        });
        return text.toString();
    }

    private Clock clock() {
        return environment.clock();
    }
}
