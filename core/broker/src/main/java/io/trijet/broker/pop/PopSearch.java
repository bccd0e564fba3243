// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.protocol.Response;
import org.jspecify.annotations.Nullable;

/// The position of one pop's search in the queues of its topic, kept from one step to the next. Owned by the shard's
/// lane.
///
/// The search visits the queues round-robin, so a backlog in one does not starve another. It ends when a full round
/// finds nothing more to examine.
final class PopSearch {
    /// The result of one step.
    sealed interface Outcome {
        record Found(PopBatch batch) implements Outcome {}

        /// Messages are available, though they may not match the consumer's filter. Returned only for
        /// RocketMQ's notification request, which checks for messages without popping them.
        record Available() implements Outcome {}

        /// The search step has reached its work limit, and messages remain to be examined.
        record Unfinished() implements Outcome {}

        record Exhausted() implements Outcome {}

        /// The only messages that the pop could take are being loaded into the page cache.
        record Cold() implements Outcome {}

        /// Cold messages cannot be loaded, because memory is short.
        record NoRoom(Response rejection) implements Outcome {}

        /// The group has no offset in one of the queues, so a start offset must be assigned first.
        record Unstarted() implements Outcome {}

        /// This node no longer accepts changes for the shard.
        record NotLeading() implements Outcome {}
    }

    private final boolean isByPriority;
    private PendingPop pop;
    private int position;
    private int idleQueues;
    private int coldCount;
    private boolean hasPassedUnstarted;
    private Outcome.@Nullable NoRoom noRoom;
    /// The value of the group's new-message counter when this search was first paused; -1 until then. If the
    /// counter has changed since, the search may have missed messages.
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

    /// Records that a queue was examined. `hasMore` is true if the search advanced in that queue but has not
    /// reached its end.
    void visited(boolean hasMore) {
        idleQueues = hasMore ? 0 : idleQueues + 1;
    }

    /// Records that a queue was passed over, because the group's start offset in it cannot be stored.
    void passedUnstarted() {
        hasPassedUnstarted = true;
        visited(false);
    }

    boolean hasPassedUnstarted() {
        return hasPassedUnstarted;
    }

    /// Records that reading has stopped at a cold message.
    void metCold() {
        if (coldCount++ == 0) pop = pop.afterColdRead();
    }

    int coldCount() {
        return coldCount;
    }

    void loadRejected(Response rejection) {
        noRoom = new Outcome.NoRoom(rejection);
    }

    /// Returns the outcome of a search that ends without messages.
    Outcome emptyOutcome() {
        if (noRoom != null) return noRoom;
        if (coldCount > 0) return new Outcome.Cold();
        return hasPassedUnstarted ? new Outcome.Unstarted() : new Outcome.Exhausted();
    }

    void paused(long wakeUpsSoFar) {
        if (wakeUps < 0) wakeUps = wakeUpsSoFar;
    }

    /// Returns true if messages may have become available since the search was first paused.
    boolean hasMissed(long wakeUpsSoFar) {
        return wakeUps != wakeUpsSoFar;
    }

    boolean isExhausted(int queueCount) {
        return idleQueues >= queueCount;
    }
}
