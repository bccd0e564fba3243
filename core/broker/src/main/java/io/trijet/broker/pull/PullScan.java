// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.protocol.body.Subscription;
import io.trijet.storage.index.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Selects from a queue's entries, given in order, the messages that one pull gets.
///
/// Selects at least one message if one matches, however large it is. Everything before `nextOffset` has been
/// checked.
final class PullScan {

    /// The limits of one response.
    record Room(int messages, int bytes) {}

    /// A run of adjacent messages in one record, which is read, verified and sent as a unit.
    record Stretch(long record, long position, int length, int messages) {
        private static Stretch of(QueueEntry first, QueueEntry last, int messages) {
            int length = Math.toIntExact(last.position() + last.size() - first.position());
            return new Stretch(first.record(), first.position(), length, messages);
        }
    }

    private final Subscription wanted;
    private final Room room;
    private final List<QueueEntry> chosen = new ArrayList<>();
    /// The queue offset of each chosen message.
    private long[] chosenOffsets = new long[PullSizes.DEFAULT_MESSAGES];

    private long chosenBytes;
    private long nextOffset;
    private boolean full;

    private long lastRecord = -1;
    private boolean isLastChosen;
    /// The number of places inside records at which a run of chosen messages begins or ends.
    private int cutCount;

    PullScan(long offset, Subscription wanted, Room room) {
        nextOffset = offset;
        this.wanted = wanted;
        this.room = room;
    }

    /// Examines consecutive entries starting at `nextOffset`, and selects those whose tag hash matches.
    void examine(List<QueueEntry> entries) {
        for (var entry : entries) {
            boolean matches = wanted.matches(entry.tagHash());
            if (matches) {
                full = !chosen.isEmpty() && (hasEnoughMessages() || chosenBytes + entry.size() > room.bytes);
                if (full) return;
                choose(entry);
            }
            advance(entry, matches);
        }
        full = hasEnoughMessages() || chosenBytes >= room.bytes;
    }

    /// Returns whether the response takes no further message. Each stretch verifies its whole record, which may
    /// have megabytes, so a filter that picks from within batches gets no more stretches than the default limit
    /// allows.
    private boolean hasEnoughMessages() {
        return chosen.size() == room.messages || Math.min(chosen.size(), cutCount) >= PullSizes.DEFAULT_MESSAGES;
    }

    private void advance(QueueEntry entry, boolean isChosen) {
        if (entry.record() == lastRecord && isChosen != isLastChosen) cutCount++;
        lastRecord = entry.record();
        isLastChosen = isChosen;
        nextOffset++;
    }

    private void choose(QueueEntry entry) {
        if (chosen.size() == chosenOffsets.length) chosenOffsets = Arrays.copyOf(chosenOffsets, 2 * chosen.size());
        chosenOffsets[chosen.size()] = nextOffset;
        chosen.add(entry);
        chosenBytes += entry.size();
    }

    /// Ends the scan after `count` of its chosen messages, because the next one cannot be read now.
    void truncate(int count) {
        nextOffset = chosenOffsets[count];
        chosen.subList(count, chosen.size()).clear();
    }

    /// Examines the entry at `nextOffset`, whose message an SQL filter has already evaluated.
    void examine(QueueEntry entry, boolean matches) {
        if (matches) examine(List.of(entry));
        else advance(entry, false);
    }

    /// Returns true if no more messages fit into the response.
    boolean isFull() {
        return full;
    }

    /// Returns true if the filter has chosen only a part of some batch.
    boolean picksFromBatches() {
        return cutCount > 0;
    }

    int maxMessages() {
        return room.messages;
    }

    List<QueueEntry> chosen() {
        return chosen;
    }

    /// Returns the queue offset of the first chosen message, or `nextOffset` if none is chosen.
    long firstMatch() {
        return chosen.isEmpty() ? nextOffset : chosenOffsets[0];
    }

    long nextOffset() {
        return nextOffset;
    }

    List<Stretch> stretches() {
        var stretches = new ArrayList<Stretch>();
        int start = 0;
        for (int end = 1; end <= chosen.size(); end++) {
            var last = chosen.get(end - 1);
            if (end < chosen.size() && areAdjacent(last, chosen.get(end))) continue;
            stretches.add(Stretch.of(chosen.get(start), last, end - start));
            start = end;
        }
        return stretches;
    }

    private static boolean areAdjacent(QueueEntry entry, QueueEntry next) {
        return entry.record() == next.record() && entry.position() + entry.size() == next.position();
    }
}
