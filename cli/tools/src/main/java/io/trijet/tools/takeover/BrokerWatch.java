// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Keeps an old broker closed to producers while it drains, or watches a broker name of this cluster (`isOwn`) drain
/// during a rollback. `routeTtl` is how long producers may use an old route.
public record BrokerWatch(
        BrokerGate gate, InventoryReader reader, boolean isOwn, Set<String> ignored, Duration routeTtl) {
    /// The maximum number of topics whose routes are checked in each poll, to detect that the broker has reopened
    /// to producers. A random sample suffices, because a reopening either affects all topics or lasts for many
    /// polls.
    private static final int MAX_SAMPLED_TOPICS = 200;

    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    public BrokerWatch {
        ignored = Set.copyOf(ignored);
    }

    public static BrokerWatch of(
            InventoryReader old, RemoteCluster own, String broker, Set<String> ignored, Duration routeTtl)
            throws Failure {
        boolean isOwn = old.ours().contains(broker);
        return new BrokerWatch(
                new BrokerGate(old.cluster(), broker),
                isOwn ? InventoryReader.ofOwn(own, broker) : old,
                isOwn,
                ignored,
                routeTtl);
    }

    /// Returns the work that is currently pending on the broker. Changes nothing.
    public Remainder poll() throws Failure {
        gate.requireRegistered(reader);
        return remainder(openTopics());
    }

    Remainder remainder(List<String> openTopics) throws Failure {
        return Remainder.of(reader.read(reader.masters().including(gate.broker())), gate.broker(), ignored, openTopics);
    }

    List<String> openTopics() throws Failure {
        var topics = gate.topics(reader);
        Collections.shuffle(topics);
        // Check all topics of a Trijet broker name, because they are opened and closed individually.
        int max = isOwn ? topics.size() : MAX_SAMPLED_TOPICS;
        return gate.open(topics.subList(0, Math.min(max, topics.size())));
    }

    /// Waits until the broker can be shut down: it has stayed empty and idle for as long as clients cache routes,
    /// and can no longer reopen itself to producers. If an old broker does reopen meanwhile, closes it again.
    ///
    /// Throws if the broker is open at the start, because this method does not check that closing it is safe. An
    /// old broker that an operator has closed before (`wasClosed`) is exempt.
    public Remainder untilEmpty(boolean wasClosed, Consumer<Remainder> progress, Consumer<Failure> onFailure)
            throws Failure, InterruptedException {
        gate.requireRegistered(reader);
        var check = new DrainCheck(this, wasClosed, System::nanoTime);
        while (true) {
            var drained = check.poll(progress, onFailure);
            if (drained.isPresent()) return drained.get();
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
