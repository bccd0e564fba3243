// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

/// The position of one pop's search in the queues of its topic, kept from one step to the next. Owned by the shard's
/// lane.
///
/// The search visits the queues round-robin, so a backlog in one does not starve another. It ends when a full round
/// finds nothing more to examine.
final class PopSearch {
    /// The result of one step.
    sealed interface Outcome {
        record Found(PopBatch batch) implements Outcome {}

        /// Messages are available, although a filter may exclude them. Returned only for notification requests.
        record Available() implements Outcome {}

        /// The step's budget is spent, and messages remain to be examined.
        record Unfinished() implements Outcome {}

        record Exhausted() implements Outcome {}

        /// The group has no offset in a queue, and needs one before it pops there.
        record Unstarted() implements Outcome {}

        /// This node no longer accepts changes for the shard.
        record NotLeading() implements Outcome {}
    }

    private final PendingPop pop;
    private final boolean isByPriority;
    private int position;
    private int idleQueues;
    /// The number of new-message notifications for the group and topic when this search first yielded; negative
    /// before that. Used to detect messages that the search may have missed.
    private long wakeUps = -1;

    PopSearch(PendingPop pop, int position, boolean isByPriority) {
        this.isByPriority = isByPriority;
        this.pop = pop;
        this.position = position;
    }

    PendingPop pop() {
        return pop;
    }

    boolean isByPriority() {
        return isByPriority;
    }

    /// Returns the index of the next of `count` queues to visit, and advances.
    int nextQueue(int count) {
        return Math.floorMod(position++, count);
    }

    /// Records a visit to a queue. `hasMore` means that it made progress and left messages to examine.
    void visited(boolean hasMore) {
        idleQueues = hasMore ? 0 : idleQueues + 1;
    }

    void paused(long wakeUpsSoFar) {
        if (wakeUps < 0) wakeUps = wakeUpsSoFar;
    }

    /// Returns true if messages may have become available since the search first yielded.
    boolean hasMissed(long wakeUpsSoFar) {
        return wakeUps != wakeUpsSoFar;
    }

    boolean isExhausted(int queueCount) {
        return idleQueues >= queueCount;
    }
}
