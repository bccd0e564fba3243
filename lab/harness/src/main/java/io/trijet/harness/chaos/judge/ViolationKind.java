// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

/// The kinds of guarantee violations, each counted separately. `docs/chaos.md` lists them in the same order.
public enum ViolationKind {
    HOLES("offsets missing in a queue, or out of order"),
    DIFFERENT("offsets at which two replicas hold different messages, or logs that are not byte-identical"),
    LOST("acknowledged, but missing from a replica"),
    MISPLACED("acknowledged, but stored at a different offset than the producer was given"),
    FOUNDED_AND_GONE("topics and groups whose creation was acknowledged, but that do not exist"),
    UNEXPLAINED_COPIES("stored more often than it was sent"),
    PHANTOMS("stored, whole or in part, but never sent"),
    FAILED_BUT_STORED("stored although every attempt was rejected"),
    REORDERED("stored ahead of a message that was acknowledged before it was sent"),
    UNORDERED_STREAM("a sender's later message is stored ahead of its earlier one"),
    UNSTABLE_READS("delivered from an offset that finally holds a different message, or none"),
    WRONG_TAG("delivered to a consumer whose tag or SQL92 filter excludes it"),
    ENDS_WENT_BACK("times a leader reported a lower end offset of a queue than was reported before"),
    OFFSETS_WENT_BACK("times a consumer group's offset was reported lower than before"),
    GAPS("acknowledged and stored, but never delivered to a consumer group"),
    CONTESTED_TERMS("terms in which one broker name had two leaders"),
    WITHHELD_BUT_STORED("rolled back or rejected on every attempt, but visible to consumers"),
    EARLY("delivered more than a second before its delivery time"),
    LATE("delivered late although its broker name was acknowledging sends"),
    NEVER_ASKED("undecided transactional orders that the broker never checked");

    private final String meaning;

    ViolationKind(String meaning) {
        this.meaning = meaning;
    }

    public String meaning() {
        return meaning;
    }
}
