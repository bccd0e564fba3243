// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import io.trijet.api.answer.Verification.ReplicaCounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares what one replica holds with the ledger, message by message. Pure.
///
/// Each queue must be supplied from its first message to its last, in offset order.
public final class ReplicaTally {
    private static final int NAMED_LOST = 10;

    private final String node;
    private final Expectation expectation;
    private final byte[] copies;
    private final boolean[] isAtItsPlace;
    private final boolean[] isUnserved;
    private final Map<StreamInQueue, Integer> lastSequences = new HashMap<>();
    private long read;
    private long corrupt;
    private long outOfOrder;
    private long reusedOffsets;

    private record StreamInQueue(String run, int stream, QueueName queue) {}

    public ReplicaTally(String node, Expectation expectation) {
        this.node = node;
        this.expectation = expectation;
        this.copies = new byte[expectation.count()];
        this.isAtItsPlace = new boolean[expectation.count()];
        this.isUnserved = new boolean[expectation.count()];
    }

    /// Records a message that the replica serves at the given offset. `id` is empty if the body is corrupt.
    public void message(QueueName queue, long offset, Optional<SentMessageId> id) {
        read++;
        if (id.isEmpty()) {
            corrupt++;
            return;
        }
        int owed = expectation.at(queue, offset);
        int index = expectation.indexOf(id.get());
        if (owed >= 0 && owed != index) reusedOffsets++;
        if (index < 0) return;
        if (copies[index] < Byte.MAX_VALUE) copies[index]++;
        if (owed != index) return;
        isAtItsPlace[index] = true;
        checkOrder(id.get(), queue);
    }

    /// Records a message that the replica stores above its high watermark, so that it is not counted as lost. The
    /// message is ignored unless it is intact and at the offset that was acknowledged to the producer.
    public void unserved(QueueName queue, long offset, Optional<SentMessageId> id) {
        int owed = expectation.at(queue, offset);
        if (owed >= 0 && id.isPresent() && expectation.indexOf(id.get()) == owed) isUnserved[owed] = true;
    }

    /// Checks that each sender's sequence numbers increase within a queue. They must, because a sender waits for
    /// each response before its next send.
    private void checkOrder(SentMessageId id, QueueName queue) {
        var last = lastSequences.merge(new StreamInQueue(id.run(), id.stream(), queue), id.sequence(), Math::max);
        if (last > id.sequence()) outOfOrder++;
    }

    public ReplicaCounts result() {
        long found = 0;
        long notYetServed = 0;
        long duplicated = 0;
        long unexplained = 0;
        long misplaced = 0;
        var firstLost = new ArrayList<String>();
        for (int i = 0; i < copies.length; i++) {
            if (copies[i] == 0 && isUnserved[i]) {
                notYetServed++;
                continue;
            }
            if (copies[i] == 0) {
                if (firstLost.size() < NAMED_LOST)
                    firstLost.add(expectation.entry(i).id() + " at "
                            + expectation.entry(i).queue() + "@"
                            + expectation.entry(i).offset());
                continue;
            }
            found++;
            if (copies[i] > 1) duplicated += copies[i] - 1;
            if (copies[i] > expectation.entry(i).attempts()) unexplained++;
            if (!isAtItsPlace[i]) misplaced++;
        }
        return new ReplicaCounts(
                node,
                read,
                found,
                copies.length - found - notYetServed,
                notYetServed,
                duplicated,
                unexplained,
                outOfOrder,
                misplaced,
                reusedOffsets,
                corrupt,
                List.copyOf(firstLost));
    }
}
