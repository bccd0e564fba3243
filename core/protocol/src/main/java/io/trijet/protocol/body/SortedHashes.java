// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;

/// An immutable set of hashes in a sorted array. Clients choose the values, and `Set.copyOf` takes quadratic time for
/// those that fall into adjacent slots of its table.
final class SortedHashes extends AbstractSet<Integer> {
    private final int[] sorted;

    SortedHashes(Set<Integer> hashes) {
        sorted = hashes.stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    @Override
    public boolean contains(Object value) {
        return value instanceof Integer hash && Arrays.binarySearch(sorted, hash) >= 0;
    }

    @Override
    public Iterator<Integer> iterator() {
        return Arrays.stream(sorted).iterator();
    }

    @Override
    public int size() {
        return sorted.length;
    }
}
