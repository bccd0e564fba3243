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

        /// For a consumer that only asks: a pop would find something, unless its filter leaves it out.
        record Available() implements Outcome {}

        /// The budget is spent, and there is more to look at.
        record Unfinished() implements Outcome {}

        record Exhausted() implements Outcome {}

        /// The group has no offset in a queue, and needs one before it pops there.
        record Unstarted() implements Outcome {}

        /// The shard accepts no changes here any more.
        record NotLeading() implements Outcome {}
    }

    private final PendingPop pop;
    private final boolean isByPriority;
    private int position;
    private int idleQueues;
    /// How often pops of the group and topic had been woken when the search first yielded; negative until then.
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

    /// The index of the next of `count` queues to visit.
    int nextQueue(int count) {
        return Math.floorMod(position++, count);
    }

    /// `hasMore`: the visit made progress and left messages to look at.
    void visited(boolean hasMore) {
        idleQueues = hasMore ? 0 : idleQueues + 1;
    }

    void paused(long wakeUpsSoFar) {
        if (wakeUps < 0) wakeUps = wakeUpsSoFar;
    }

    /// Whether messages may have become available since the search first yielded.
    boolean hasMissed(long wakeUpsSoFar) {
        return wakeUps != wakeUpsSoFar;
    }

    boolean isExhausted(int queueCount) {
        return idleQueues >= queueCount;
    }
}
