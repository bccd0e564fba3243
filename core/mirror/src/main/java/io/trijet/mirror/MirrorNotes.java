// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.LinkedHashSet;
import java.util.function.Consumer;

/// Passes notices to the operator.
final class MirrorNotes {
    /// The maximum number of notices remembered to suppress duplicates.
    private static final int MAX_REMEMBERED = 100_000;

    private final Consumer<String> listener;
    private final LinkedHashSet<String> given = new LinkedHashSet<>();

    MirrorNotes(Consumer<String> listener) {
        this.listener = listener;
    }

    void accept(String text) {
        listener.accept(text);
    }

    /// Reports a notice unless it was already reported. Used for conditions that every round detects again.
    void once(String text) {
        if (given.add(text)) accept(text);
        if (given.size() > MAX_REMEMBERED) given.removeFirst();
    }
}
