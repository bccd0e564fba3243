// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Permission;
import io.trijet.protocol.edit.Edit;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/// Closes an ordered topic on the old brokers once its producers have left, and decides when its consumers have read
/// everything there. One thread owns it.
///
/// Every broker name that had the topic at the start must answer through its current master. A new master may lack
/// recent groups and offsets, so it is believed only after `routeTtl`, when consumers have reported to it.
final class TopicDrain {
    private final InventoryReader old;
    private final String topic;
    private final Duration routeTtl;
    private final LongSupplier clock;

    private SortedMap<String, Address> masters;
    private Map<String, Address> closedOn = Map.of();
    private long settledAtNanos;

    /// Starts from the `masters` that the topic's broker names had before its producers were redirected.
    TopicDrain(
            InventoryReader old,
            String topic,
            SortedMap<String, Address> masters,
            Duration routeTtl,
            LongSupplier clock) {
        this.old = old;
        this.topic = topic;
        this.masters = masters;
        this.routeTtl = routeTtl;
        this.clock = clock;
        settledAtNanos = clock.getAsLong();
    }

    /// Polls once, and describes what the move is waiting for. Returns empty when all groups except `ignored` have
    /// drained the topic.
    Optional<String> obstacle(Set<String> ignored) throws Failure {
        try {
            followMasters();
            if (clock.getAsLong() - settledAtNanos < 0)
                return Optional.of("a master has changed: waiting " + routeTtl.toSeconds()
                        + " s for consumers to reach " + masters);
            var left = old.lagOf(topic, masters.values());
            left.keySet().removeAll(ignored);
            return left.isEmpty() ? Optional.empty() : Optional.of("backlog on the old brokers, by group: " + left);
        } catch (Failure e) {
            if (!InventoryReader.isTransient(e)) throw e;
            return Optional.of("the remaining backlog is not known yet: " + e.getMessage());
        }
    }

    private void followMasters() throws Failure {
        var current = old.masters().of(masters.keySet());
        if (!current.equals(masters)) settledAtNanos = clock.getAsLong() + routeTtl.toNanos();
        masters = current;
        if (closedOn.equals(current)) return;
        for (var master : current.entrySet()) close(master.getKey(), master.getValue());
        closedOn = current;
    }

    /// Removes the topic's write permission on a master, so that it no longer registers the topic as writable.
    /// Throws if the master lacks the topic, because it would then report no backlog for messages that it has.
    private void close(String broker, Address master) throws Failure {
        var config = old.topic(master, topic)
                .orElseThrow(() -> new Failure(
                        ExitCode.TRY_AGAIN,
                        "master " + master + " of " + broker + " lacks topic " + topic
                                + ": create it there with mqadmin updateTopic",
                        ""));
        var edit = Permissions.edit(config.permission() & ~Permission.WRITE, config, Edit.Mode.ALTER);
        old.cluster().admin().editor().applyOn(broker, master, edit);
    }
}
