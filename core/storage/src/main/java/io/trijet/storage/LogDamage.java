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

    /// Returns the damaged ranges of the log and of the files that retain messages beyond it.
    List<DamagedRange> all() {
        var all = new ArrayList<>(scrubber.included().damage());
        for (var range : ranges.known())
            all.add(new DamagedRange(
                    range.file(), range.before().position(), range.after().position(), range.why()));
        return all;
    }

    /// Returns the range that was truncated at startup and has not been refetched yet.
    Optional<LostRange> lost() {
        return lost;
    }

    /// Called when the persisted end advances. Clears the note about records lost to corruption once the log covers
    /// their range again.
    void persisted() throws IOException {
        if (lost.isPresent()
                && files.rounds().persisted().position() >= lost.get().until()) refetched();
    }

    /// Clears the lost range, because every record in it that is still needed has been refetched.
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

    /// Reports a corrupt record at or after `position`. The scrubber determines the extent of the damage; if the
    /// node stops first, recovery does.
    void suspect(long position) {
        if (position < files.base().position()) return;
        ranges.note(position);
        if (position < files.rounds().persisted().position()) scrubber.suspect(position);
    }

    /// Makes the next startup truncate the log before the first corrupt range. The lost records below `until` must
    /// then be refetched.
    void abandonRepair(long until) throws IOException {
        notes.unrepairable(until);
    }

    /// Called before the log is truncated at `position` or reset. Restarts the scrubber and drops the corrupt
    /// ranges above `position`.
    void truncateTo(long position) {
        scrubber.restart();
        ranges.truncateTo(position);
    }
}
