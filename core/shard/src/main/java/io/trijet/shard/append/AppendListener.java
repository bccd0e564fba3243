// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

/// Callback for the outcome of an appended record. Called once, on the shard's lane.
@FunctionalInterface
public interface AppendListener {
    /// A listener that ignores the outcome.
    AppendListener NOBODY = _ -> {};

    void reported(AppendOutcome outcome);
}
