// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The known damage of an open log: corrupt ranges, which are located and repaired in place, and a tail that was
/// truncated at startup, which is refetched like new records.
///
/// Owned by the log's lane. `failed` is notified if a damage note cannot be stored.
final class LogDamage {
    private static final Logger LOG = LoggerFactory.getLogger(LogDamage.class);

    private final StorageContext context;
    private final RecoveryNotes notes;
    private final LogFiles files;
    private final CorruptRanges ranges;
    private final Scrubber scrubber;
    private Optional<LostRange> lost;

    LogDamage(
            StorageContext context,
            ScrubConfig config,
            RecoveryNotes notes,
            LogFiles files,
            Consumer<IOException> failed)
            throws IOException {
        this.context = context;
        this.notes = notes;
        this.files = files;
        ranges = new CorruptRanges(context, notes, files, failed);
        scrubber = new Scrubber(context, config, files, ranges::found);
        lost = notes.damage();
    }

    CorruptRanges ranges() {
        return ranges;
    }

    Scrubber scrubber() {
        return scrubber;
    }

    /// The damage of kept files and of the log.
    List<DamagedRange> all() {
        var all = new ArrayList<>(scrubber.included().damage());
        for (var range : ranges.known())
            all.add(new DamagedRange(
                    range.file(), range.before().position(), range.after().position(), range.why()));
        return all;
    }

    /// Bytes that were cut off and are not fetched again yet.
    Optional<LostRange> lost() {
        return lost;
    }

    /// More of the log is durable: the lost range may be fetched again.
    void persisted() throws IOException {
        if (lost.isPresent()
                && files.rounds().persisted().position() >= lost.get().until()) refetched();
    }

    /// The log again has everything of the lost range that anyone relies on.
    void refetched() throws IOException {
        if (lost.isEmpty()) return;
        notes.repaired();
        context.meter().add(StorageMetric.DAMAGE_REPAIRED, 1);
        LOG.info(
                "damaged range refetched from={} until={}",
                lost.get().from(),
                lost.get().until());
        lost = Optional.empty();
    }

    /// A record at or after `position` is damaged: the scrubber finds how far, and if it does not come to that,
    /// the next start.
    void suspect(long position) {
        if (position < files.base().position()) return;
        ranges.note(position);
        if (position < files.rounds().persisted().position()) scrubber.suspect(position);
    }

    /// The next start cuts the log before the first corrupt range. What is lost below `until` must then be
    /// fetched.
    void giveUpRanges(long until) throws IOException {
        notes.unrepairable(until);
    }

    /// The log is about to end at `position`, or to begin anew.
    void cutTo(long position) {
        scrubber.beginAgain();
        ranges.cutTo(position);
    }
}
