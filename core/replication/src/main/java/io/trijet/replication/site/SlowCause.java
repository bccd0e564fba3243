// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

/// What makes a node slower than the others.
enum SlowCause {
    DISK(1, "its disk is slow"),
    NETWORK(2, "its network is slow"),
    PROCESSOR(3, "it is starved of CPU time");

    private final int number;
    private final String text;

    SlowCause(int number, String text) {
        this.number = number;
        this.text = text;
    }

    /// Returns the value of the `NODE_SLOW` metric for this cause.
    int number() {
        return number;
    }

    @Override
    public String toString() {
        return text;
    }
}
