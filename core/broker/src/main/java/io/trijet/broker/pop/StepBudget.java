// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

/// The work that one step of a pop's search may do before it yields the lane, over all queues together.
///
/// The unit of work that exhausts the budget is completed, so every step makes progress. The capacity of the response
/// is added to the budget, so a pop without a filter fills its response in one step.
final class StepBudget {
    /// Queues, deliveries and messages that a step looks at.
    static final int ITEMS = 256;
    /// Bytes that a step verifies or that a filter compares.
    static final int BYTES = 256 << 10;

    private long items;
    private long bytes;

    StepBudget(PopBatch.Room answer) {
        items = (long) ITEMS + answer.messages();
        bytes = (long) BYTES + answer.bytes();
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
