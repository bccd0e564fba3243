// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/// A few messages at the destination whose presence proves that it has all of a source queue up to some offset: the
/// last copy, and on each broker name the newest of the originals whose copies were skipped. Immutable.
///
/// That is enough because a broker name loses only the end of its log. Each copy stores the anchors that it was sent
/// after, so that one which reached a restored site proves nothing about its predecessors.
record Anchors(Optional<MirroredPlace> lastCopy, SortedMap<String, QueueScan.Entry> originals) {
    static final Anchors NONE = new Anchors(Optional.empty(), Collections.emptySortedMap());

    Anchors with(Collection<QueueScan.Entry> found) {
        var newest = new TreeMap<>(originals);
        for (var entry : found)
            newest.merge(
                    entry.place().brokerName(),
                    entry,
                    BinaryOperator.maxBy(Comparator.comparingLong(QueueScan.Entry::position)));
        return new Anchors(lastCopy, newest);
    }

    /// Returns the anchors updated for a newly stored copy. Anchors are destination messages whose presence proves
    /// the mirror's progress. Only the newest on each shard is needed, so the copy replaces its shard's anchor.
    Anchors after(MirroredPlace copy) {
        var others = new TreeMap<>(originals);
        others.remove(copy.brokerName());
        return new Anchors(Optional.of(copy), others);
    }

    List<MirroredPlace> places() {
        return Stream.concat(lastCopy.stream(), originals.values().stream().map(QueueScan.Entry::place))
                .toList();
    }
}
