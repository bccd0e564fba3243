// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.List;
import java.util.function.Predicate;

/// Binary search by a condition.
final class Bisection {
    private Bisection() {}

    /// Returns the index of the first element that satisfies `isReached`, or the list's size if none does. All
    /// later elements must satisfy it too.
    static <T> int first(List<T> sorted, Predicate<T> isReached) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isReached.test(sorted.get(middle))) high = middle;
            else low = middle + 1;
        }
        return low;
    }
}
