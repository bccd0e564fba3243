// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

/// Kinds of broken promises, each counted by itself; `docs/chaos.md` has them in the same order.
public enum BrokenPromise {
    HOLES("offsets missing in a queue, or out of order"),
    DIFFERENT("places at which two replicas hold different messages, or logs that are not equal byte for byte"),
    LOST("acknowledged, and on some replica nowhere"),
    MISPLACED("acknowledged, and at another place than the producer was told"),
    FOUNDED_AND_GONE("topics and groups whose making was acknowledged, and that are not there"),
    UNEXPLAINED_COPIES("stored more often than it was sent"),
    PHANTOMS("stored, whole or not, and never sent"),
    FAILED_BUT_STORED("every attempt was refused, and it is stored"),
    REORDERED("stands before a message that was acknowledged before it was sent"),
    UNORDERED_STREAM("a sender's later message stands before its earlier one"),
    UNSTABLE_READS("given to a consumer from a place where another message, or none, stands in the end"),
    WRONG_TAG("given to a consumer that asked for another tag, or whose SQL92 leaves it out"),
    ENDS_WENT_BACK("times a leader told a lower end of a queue than was told before"),
    OFFSETS_WENT_BACK("times a consumer group was told to be further back than it was told before"),
    GAPS("acknowledged, stored, and never given to a consumer group"),
    CONTESTED_TERMS("terms in which two nodes led one group"),
    WITHHELD_BUT_STORED("rolled back, or refused each time, and there for consumers"),
    EARLY("given to a consumer more than a second before its time"),
    LATE("delivered late although its group served others"),
    NEVER_ASKED("orders without a decision, about which the broker never asked");

    private final String meaning;

    BrokenPromise(String meaning) {
        this.meaning = meaning;
    }

    public String meaning() {
        return meaning;
    }
}
