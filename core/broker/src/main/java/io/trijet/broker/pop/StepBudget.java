// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// The work that one step of a pop's search may do before it yields the lane, over all queues together.
///
/// The unit of work that exhausts the budget is completed, so every step makes progress. The capacity of the response
/// is added to the budget, so a pop without a filter fills its response in one step.
final class StepBudget {
    /// The total number of queues, deliveries and messages that one step of a pop's search may examine.
    static final Tunable ITEMS = new Tunable("StepBudget.ITEMS", 256, 1);
    /// The number of bytes that one step of a pop's search may checksum or filter.
    static final Tunable BYTES = new Tunable("StepBudget.BYTES", 256 << 10, 1);

    private long items;
    private long bytes;

    StepBudget(PopBatch.Room answer, Tuning tuning) {
        items = (long) tuning.get(ITEMS) + answer.messages();
        bytes = (long) tuning.get(BYTES) + answer.bytes();
    }

    void spendItems(int count) {
        items -= count;
    }

    void spendBytes(long count) {
        bytes -= count;
    }

    boolean isSpent() {
        return items <= 0 || bytes <= 0;
    }
}
