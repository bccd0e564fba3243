// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.ledger;

/// The tag of an application's message, which also decides how listeners treat it.
public enum MessageTag {
    PLAIN,
    /// Groups with a filter must not receive it.
    UNWANTED,
    /// Listeners that can fail do so at the first attempt.
    FLAKY,
    /// Push listeners fail at every attempt, so that it becomes a dead letter. Others treat it as `FLAKY`.
    POISON
}
