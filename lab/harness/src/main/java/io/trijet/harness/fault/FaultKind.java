// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.machine.Prerequisite;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Kinds of faults.
public enum FaultKind {
    KILL("kill -9; restarted when healed"),
    PAUSE("SIGSTOP until healed"),
    DARK("silent as in a power failure: SIGSTOP, then killed and restarted when healed"),
    STORM("kill -9 and immediate restart, five times in a row"),
    STARVE("runs 10 ms of every 100 ms, as with a tenth of a core"),
    BUSY("30 CPU-bound processes compete with the nodes"),
    QUOTA("each node runs 20 ms of every 100 ms, as with a fifth of a core"),
    LITTLE_MEMORY(
            "memory limited to 1 MiB above its usage: the kernel constantly reclaims pages, or kills it",
            Prerequisite.CGROUP),
    NO_FILES("cannot open any more files or sockets, while extra clients connect"),
    FEW_FILES("limited to 612 open files and sockets, while a thousand extra clients connect"),
    HALF_FRAMES("5,000 connections, each with half a frame"),
    WIPE("kill -9, and the disk replaced by an empty one"),
    ISOLATE("can neither send to nor receive from the other members; clients still reach it"),
    PART("one link cut: the node and the next one cannot reach each other, the third reaches both"),
    MUTE("receives from the other members, but cannot send to them"),
    DEAF("sends to the other members, but receives nothing from them"),
    FLAP("isolated and reconnected every 0.7 s"),
    DELAY("each chunk to or from the other members is delayed by 150 ms"),
    LATE("its traffic to the other members is delayed by 100 ms"),
    LAG("each chunk from the other members is delayed by 1 s: a slow follower"),
    LOSS("the connection breaks on 5 % of the chunks that members exchange"),
    ROT_OLD("one bit flipped in each of three records of each broker name's oldest segment, while it is down"),
    ROT_NEW("one bit flipped in the middle of each broker name's active segment, while it is down"),
    ROT_LIVE("one bit flipped in each broker name's oldest segment, while it runs"),
    DELETE_SEGMENT("each broker name's oldest segment deleted, while it is down"),
    DELETE_INDEX("queue and key indexes and checkpoints deleted, while it is down"),
    SLOW_FSYNC("every fsync takes 300 ms longer", Prerequisite.STRACE),
    LATE_FSYNC("every fsync takes 100 ms longer", Prerequisite.STRACE),
    HANG_FSYNC("every fsync takes 6 s longer", Prerequisite.STRACE),
    FAIL_FSYNC("every fsync fails with EIO", Prerequisite.STRACE),
    FREEZE_DISK("every write to its disk hangs, as while a volume snapshot is taken (fsfreeze)", Prerequisite.VOLUME),
    FULL_DISK("no space left on its disk, until healed", Prerequisite.VOLUME),
    CLOCK_AHEAD("the wall clock jumps ahead by an hour, and back when healed", Prerequisite.FAKETIME),
    CLOCK_BACK("the wall clock jumps back by an hour, and ahead when healed", Prerequisite.FAKETIME);

    private static final Set<FaultKind> LINKS = EnumSet.of(ISOLATE, PART, MUTE, DEAF, FLAP, DELAY, LATE, LAG, LOSS);
    private static final Set<FaultKind> MAY_END_NODE = EnumSet.of(
            FAIL_FSYNC, FULL_DISK, ROT_LIVE, ROT_OLD, ROT_NEW, DELETE_SEGMENT, DELETE_INDEX, LITTLE_MEMORY, NO_FILES);

    private final String meaning;
    private final Optional<Prerequisite> need;

    FaultKind(String meaning) {
        this(meaning, Optional.empty());
    }

    FaultKind(String meaning, Prerequisite need) {
        this(meaning, Optional.of(need));
    }

    FaultKind(String meaning, Optional<Prerequisite> need) {
        this.meaning = meaning;
        this.need = need;
    }

    public String meaning() {
        return meaning;
    }

    public Optional<Prerequisite> need() {
        return need;
    }

    /// Returns whether this is a network fault between members, rather than a fault of a node.
    public boolean isNetworkFault() {
        return LINKS.contains(this);
    }

    /// Returns whether the fault may cause a node to exit. Healing restarts such a node.
    public boolean mayEndNode() {
        return MAY_END_NODE.contains(this);
    }

    /// Returns whether the fault affects the whole machine, or all nodes at once.
    public boolean affectsAllNodes() {
        return this == BUSY || this == QUOTA;
    }

    /// Returns whether the fault may damage or erase the node's data. Such a fault is safe only while another
    /// replica is intact.
    public boolean destroysReplica() {
        return this == WIPE || (mayEndNode() && this != LITTLE_MEMORY && this != NO_FILES);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
