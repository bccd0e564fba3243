// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.ReplicationMode;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/// Settings that override what the seed would choose. `with` are kinds of faults that each seed has if its mode
/// allows them, unless they are also `without`; `producers` and `consumers` are maximum numbers; `nodes` is exact and
/// for mode `raft`. Unless `onlySizes` is empty, only the sizes and limits that it names are drawn.
record RunOptions(
        Optional<ReplicationMode> mode,
        long faultNanos,
        Set<Fault> with,
        Set<Fault> without,
        OptionalInt producers,
        OptionalInt consumers,
        OptionalInt nodes,
        Set<String> onlySizes) {
    RunOptions {
        with = ordered(with);
        without = ordered(without);
        onlySizes = Collections.unmodifiableSet(new TreeSet<>(onlySizes));
    }

    private static Set<Fault> ordered(Set<Fault> faults) {
        return Collections.unmodifiableSet(faults.isEmpty() ? EnumSet.noneOf(Fault.class) : EnumSet.copyOf(faults));
    }

    static RunOptions of(Optional<ReplicationMode> mode, long faultNanos) {
        return new RunOptions(
                mode,
                faultNanos,
                Set.of(),
                Set.of(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                Set.of());
    }

    RunOptions with(Fault fault) {
        var more = EnumSet.of(fault);
        more.addAll(with);
        return new RunOptions(mode, faultNanos, more, without, producers, consumers, nodes, onlySizes);
    }

    RunOptions without(Fault fault) {
        var more = EnumSet.of(fault);
        more.addAll(without);
        return new RunOptions(mode, faultNanos, with, more, producers, consumers, nodes, onlySizes);
    }

    RunOptions withFaultNanos(long changed) {
        return new RunOptions(mode, changed, with, without, producers, consumers, nodes, onlySizes);
    }

    RunOptions withProducers(int max) {
        return new RunOptions(mode, faultNanos, with, without, OptionalInt.of(max), consumers, nodes, onlySizes);
    }

    RunOptions withConsumers(int max) {
        return new RunOptions(mode, faultNanos, with, without, producers, OptionalInt.of(max), nodes, onlySizes);
    }

    RunOptions withOnlySizes(Set<String> names) {
        return new RunOptions(mode, faultNanos, with, without, producers, consumers, nodes, names);
    }

    RunOptions withNodes(int exactly) {
        return new RunOptions(
                mode, faultNanos, with, without, producers, consumers, OptionalInt.of(exactly), onlySizes);
    }
}
