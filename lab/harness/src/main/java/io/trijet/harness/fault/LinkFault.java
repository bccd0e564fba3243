// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.relay.Flow.Setting;
import io.trijet.harness.relay.Relays;
import io.trijet.harness.relay.Relays.Direction;
import io.trijet.harness.rounds.RepeatedTask;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Network faults between members: partitions, delays and broken connections.
final class LinkFault {
    private static final Duration FLAPS_EVERY = Duration.ofMillis(700);
    private static final Setting LATE = Setting.late(150);
    private static final Setting VERY_LATE = Setting.late(1_000);
    private static final Setting LOSSY = Setting.lossy(5);
    private static final Map<FaultKind, Setting> SETTINGS = Map.of(
            FaultKind.ISOLATE,
            Setting.CUT,
            FaultKind.FLAP,
            Setting.CUT,
            FaultKind.PART,
            Setting.CUT,
            FaultKind.MUTE,
            Setting.CUT,
            FaultKind.DEAF,
            Setting.CUT,
            FaultKind.DELAY,
            LATE,
            FaultKind.LATE,
            Setting.late(100),
            FaultKind.LAG,
            VERY_LATE,
            FaultKind.LOSS,
            LOSSY);
    /// The kinds of fault that affect the target node's outgoing traffic.
    private static final Set<FaultKind> OUTGOING =
            EnumSet.of(FaultKind.ISOLATE, FaultKind.FLAP, FaultKind.DELAY, FaultKind.LATE, FaultKind.MUTE);

    private static final Set<FaultKind> INCOMING =
            EnumSet.of(FaultKind.ISOLATE, FaultKind.FLAP, FaultKind.DELAY, FaultKind.DEAF, FaultKind.LAG);

    private LinkFault() {}

    static Injection inject(FaultScene stage, FaultKind kind, NodePlan node) {
        var nodes = stage.cluster().plan().nodes();
        var next = nodes.get((nodes.indexOf(node) + 1) % nodes.size()).name();
        Relays.Settings settings = direction -> of(kind, node.name(), next, direction);
        var links = stage.links();
        long touchedBefore = links.touched();
        links.set(settings);
        var flapping = RepeatedTask.after(FLAPS_EVERY, "flap", () -> links.toggle(settings));
        if (kind == FaultKind.FLAP) flapping.start();
        return new Injection(() -> links.touched() > touchedBefore, () -> {
            flapping.close();
            links.heal(settings);
        });
    }

    /// Returns how the fault affects the traffic from one member to another. `node` is the fault's target, and
    /// `next` is the peer that a partial partition disconnects it from.
    static Setting of(FaultKind kind, String node, String next, Direction direction) {
        boolean isOutgoing = direction.from().equals(node);
        boolean isIncoming = direction.to().equals(node);
        boolean isPair = (isOutgoing && direction.to().equals(next))
                || (isIncoming && direction.from().equals(next));
        var setting = SETTINGS.get(kind);
        if (setting == null) throw new IllegalArgumentException(kind + " is not a network fault");
        boolean isConcerned = (isOutgoing && OUTGOING.contains(kind))
                || (isIncoming && INCOMING.contains(kind))
                || (isPair && kind == FaultKind.PART)
                || kind == FaultKind.LOSS;
        return isConcerned ? setting : Setting.UNTOUCHED;
    }

    /// The combined effect of all active faults on the links between members. Where faults overlap, the worst
    /// applies. Thread-safe.
    static final class Links {
        private final Relays relays;
        private final Set<Relays.Settings> active = new HashSet<>();

        Links(Relays relays) {
            this.relays = relays;
        }

        synchronized void set(Relays.Settings fault) {
            active.add(fault);
            relays.set(Relays.Settings.worst(active));
        }

        synchronized void heal(Relays.Settings fault) {
            active.remove(fault);
            relays.set(Relays.Settings.worst(active));
        }

        synchronized void toggle(Relays.Settings fault) {
            if (active.contains(fault)) heal(fault);
            else set(fault);
        }

        /// Returns the number of network chunks that have been subjected to an injected fault.
        long touched() {
            return relays.touched();
        }
    }
}
