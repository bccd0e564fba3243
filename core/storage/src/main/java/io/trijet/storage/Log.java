// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/// The commit log: an ordered sequence of bytes, made of records and addressed by byte position.
///
/// Owned by one lane; any thread may close a view. Invariant: `startPosition <= persistedEnd <= writtenEnd <=
/// end`.
///
/// If a method throws `IOException` the log must not be written any more and the node stops.
///
/// An interface, so that the contract of a log can be read separately from its implementation, and only its owner opens
/// it and sees its segments (`CommitLog`).
public interface Log extends AutoCloseable {
    /// Position of the first byte that retention has kept (RocketMQ: `minPhyOffset`).
    long startPosition();

    /// False once closed: nothing can be read or changed any more.
    boolean isOpen();

    /// Position after the last appended byte (RocketMQ: `maxPhyOffset`).
    long end();

    /// End of the bytes that are in the file and can be read. The bytes from here to `end` wait for `write`.
    long writtenEnd();

    /// End of the bytes that survive a power cut (RocketMQ: `flushedWhere`).
    long persistedEnd();

    /// Term, position and checksum of the last record, for comparison with the leader's log.
    LogPoint lastPoint();

    /// The `LogPoint` at which the record before `position` ends. `position` must be a record boundary in
    /// `[startPosition, writtenEnd]`.
    LogPoint pointAt(long position) throws IOException;

    /// First position of each term in the log, oldest first. Terms increase strictly.
    List<TermStart> terms();

    /// Bytes that were lost here and must be fetched again before this member counts. Empty once they have
    /// been.
    Optional<LostRange> damage();

    /// Ends `damage` before the log is as long as it was: the rest of the lost range was never acknowledged.
    void refetched();

    /// Damaged ranges that are still in the log, oldest first. This member does not count while there are any.
    List<CorruptRange> corruptRanges();

    /// All known damage, for operators: that of kept files, and then the corrupt ranges.
    List<DamagedRange> damagedRanges();

    /// How often the scrubber has read the whole durable log, and all kept files, since it was opened.
    long scrubPasses();

    /// Replaces a corrupt range by the right records. False, with nothing written, if these are not the right
    /// ones. The range stays known until the records are durable and were read again.
    boolean repair(CorruptRange corruptRange, MemorySegment records) throws IOException;

    /// Reports a bad record at this position: the scrubber checks it soon, and so does the next start.
    void suspect(long position);

    /// Gives up repair in place. The next start ends the log before the first corrupt range and keeps the rest
    /// in `diverged/`. This member then does not count until its log reaches `until` again. Durable on return.
    void giveUpCorruptRanges(long until) throws IOException;

    /// Starts the background check for damage.
    void startScrubbing();

    /// Appends one record and returns the new `end`. `payload` writes its bytes in place and is passed their
    /// position. A record that does not fit into the segment goes, after padding, to the next one. Nothing is
    /// written to the file before `write`.
    long append(RecordKind kind, long term, int payloadBytes, Payload payload) throws IOException;

    /// True if the disk has room for `bytes` more of log: they fit into preallocated segments, or there is
    /// free space for them and a small reserve.
    boolean hasRoom(long bytes) throws IOException;

    /// True if the disk has room for `bytes` in other files than the log's, and a small reserve. Preallocated
    /// segments do not count.
    boolean hasSpare(long bytes) throws IOException;

    /// Appends whole records that another member wrote, starting at `end`. Checks all headers, checksums, positions
    /// and the record chain first. On a mismatch nothing is appended, and the `CorruptRecordException` reports the
    /// position.
    long appendCopy(MemorySegment records) throws IOException;

    /// How many records with voters (`RecordKind.CONFIGURATION`) `appendCopy` has appended since the log was
    /// opened: who follows them need not look through every append.
    long copiedConfigurations();

    /// Writes the appended records to the file, if possible in one large write.
    void write() throws IOException;

    /// Writes and then fsyncs everything appended so far. The log's listener receives `persisted`. An fsync that
    /// began before a later `truncateTo` is ignored, because its bytes are gone. Calls may overlap.
    void persist() throws IOException;

    /// True if a truncation at `position` would change no open view. Otherwise ask again later: until the truncation,
    /// `read` copies the bytes that it would remove, so only the views that are open now can delay it.
    boolean recallViews(long position);

    /// Removes everything from `position` (a record boundary) on and returns the number of bytes. They are
    /// copied to `diverged/`, the durable mark is lowered and the header at the cut overwritten. All of this
    /// is durable on return. Requires that `recallViews` is true.
    long truncateTo(long position) throws IOException;

    /// Deletes whole segments that end at or below `position`.
    void deleteBelow(long position) throws IOException;

    /// Drops everything below `first`, where another member's log begins. The record there may be damaged
    /// here. False, and nothing done, if `first` is not between the start and the durable end, or if a whole
    /// record there contradicts it.
    boolean beginAt(LogPoint first) throws IOException;

    /// Deletes every segment and restarts the log empty at `position`, for a replica that is too far behind.
    /// `previous` is the point that the first record follows.
    void resetTo(LogPoint previous) throws IOException;

    /// A view of whole records from `position` (a record boundary) on: at most `maxBytes`, but at least one
    /// record if there is one below `writtenEnd`. Never crosses a segment. Empty at `writtenEnd`. Valid until
    /// closed. Ends before an unreadable record; if that is the first one, throws `CorruptRecordException`.
    LogView view(long position, int maxBytes) throws CorruptRecordException;

    /// True if `read` may find a record that has this byte: it is in the log, or is kept although the log begins
    /// after it.
    boolean holds(long position);

    /// Like `view`, but only for the lane and until it next changes the log: recent records come from memory. Of
    /// what is kept below the log's start it shows one record.
    LogView glance(long position, int maxBytes) throws CorruptRecordException;

    /// Exactly the bytes `[position, position + length)`, below `writtenEnd` and within one segment; also of a
    /// record that is kept below the log's start. Checks the checksum of the record that starts at `record` and
    /// holds them first, and throws `CorruptRecordException` if it is wrong.
    LogView read(long record, long position, int length) throws CorruptRecordException;

    /// The bytes from `position` on without any check: at most `maxBytes`, below `writtenEnd`, within one
    /// segment and up to the first unreadable one. Use them only to find out which record to `read`.
    LogView peek(long position, int maxBytes);

    /// Sets the listener for completed fsyncs and disk failures, called on the owning lane.
    void onPersisted(Listener listener);

    @Override
    void close();

    /// Writes a payload in place. `position` is that of the payload's first byte.
    interface Payload {
        void writeTo(MemorySegment target, long position);
    }

    /// Callbacks for completed fsyncs and disk failures.
    interface Listener {
        void persisted(long persistedEnd);

        /// The disk has failed. Stop acknowledging, step down and end the process.
        void failed(IOException why);
    }

    /// Read-only bytes of the log, which retention does not unmap while the view is open. Any thread may close
    /// it.
    interface LogView extends AutoCloseable {
        MemorySegment bytes();

        @Override
        void close();
    }
}
