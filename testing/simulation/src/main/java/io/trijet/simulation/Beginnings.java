// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMetric;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedDisk.NameChange;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Detects each `Beginning` from outside the nodes: in their messages, their file names and their counters.
///
/// A sign that a node repeats within `QUIET_NANOS` belongs to the same beginning. The listener is called in the node's
/// own task, before the message leaves or the directory changes.
final class Beginnings {
    private static final long QUIET_NANOS = 500 * RunPlan.MILLI;

    /// The position of the kind in a message between members, and the kinds; see `MemberCodec`.
    private static final long KIND = 1;

    private static final byte OPEN_TERM = 2, DONATE = 4, SNAPSHOT = 9, ASK_VOTE = 13, TAKE_OVER = 15;
    private static final byte FETCH = 21, VOTERS = 25, GIVE_UP = 26, FETCH_KEPT = 27;

    private record Sign(Beginning beginning, NodeId node, Object detail) {}

    private final SimulatedCluster cluster;
    private final BiConsumer<Beginning, SimulatedMember> listener;
    private final Map<NodeId, SimulatedMember> members = new HashMap<>();
    private final Set<SimulatedMember> installing = new HashSet<>();
    private final Map<Sign, Long> lastNanos = new HashMap<>();

    Beginnings(SimulatedCluster cluster, BiConsumer<Beginning, SimulatedMember> listener) {
        this.cluster = cluster;
        this.listener = listener;
    }

    void start() {
        cluster.network().whenSent(this::sent);
        for (var member : cluster.members()) {
            members.put(member.id(), member);
            member.machine().disk().whenNameChanges((change, path) -> changed(member, change, path));
            var meter = member.machine().meter();
            meter.whenRaised(StorageMetric.DAMAGED_RANGES_FOUND, () -> saw(Beginning.REPAIR, member.id(), "found"));
            meter.whenRaised(ReplicationMetric.CUT_BYTES, () -> saw(Beginning.TRUNCATION, member.id(), "cut"));
        }
    }

    private void sent(NodeId from, NodeId to, String channel, MemorySegment head) {
        if (!cluster.shards().contains(channel)) return;
        byte kind = head.get(ValueLayout.JAVA_BYTE, KIND);
        switch (kind) {
            case SNAPSHOT -> saw(Beginning.SNAPSHOT, to, kind);
            case FETCH -> saw(Beginning.REPAIR, from, kind);
            case FETCH_KEPT -> saw(Beginning.KEPT_FETCH, from, kind);
            case VOTERS -> saw(Beginning.VOTER_CHANGE, from, kind);
            case GIVE_UP -> saw(Beginning.REPLICA_DELETION, to, kind);
            case ASK_VOTE, OPEN_TERM -> saw(Beginning.ELECTION, from, kind);
            case DONATE -> saw(Beginning.ELECTION, to, kind);
            case TAKE_OVER -> saw(Beginning.TRANSFER, to, kind);
            default -> {}
        }
    }

    private void changed(SimulatedMember member, NameChange change, String path) {
        var name = path.substring(path.lastIndexOf('/') + 1);
        int process = member.machine().processes();
        if (name.equals("seed")) {
            if (change == NameChange.DELETE) installing.remove(member);
            else installing.add(member);
        }
        if (change == NameChange.CREATE && path.contains("/log/") && installing.contains(member))
            saw(Beginning.CATCH_UP, member.id(), path);
        else if (change != NameChange.DELETE)
            written(change, path, name)
                    .filter(_ -> member.machine().isUp())
                    .ifPresent(what -> saw(what, member.id(), List.of(path, process)));
        else if (member.isRecoveringFromCrashInCall()) saw(Beginning.RECOVERY, member.id(), process);
    }

    private static Optional<Beginning> written(NameChange change, String path, String name) {
        return switch (name) {
            case "seed" -> Optional.of(Beginning.INSTALL);
            case "reset" -> Optional.of(Beginning.LOG_RESET);
            case "damage", "suspect", "mending" -> Optional.of(Beginning.REPAIR);
            case "taking", "indexing" -> Optional.of(Beginning.KEPT_FETCH);
            case "durable-mark" -> Optional.of(Beginning.NEW_REPLICA);
            case "LEVEL" -> Optional.of(Beginning.UPGRADE);
            case "history" -> Optional.of(Beginning.RETENTION);
            default ->
                Optional.of(Beginning.RETENTION).filter(_ -> change == NameChange.RENAME && path.contains("/kept/"));
        };
    }

    private void saw(Beginning beginning, NodeId node, Object detail) {
        long now = cluster.world().nanos();
        Long last = lastNanos.put(new Sign(beginning, node, detail), now);
        var member = members.get(node);
        if (member != null && (last == null || now - last > QUIET_NANOS)) listener.accept(beginning, member);
    }
}
