// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// A range of damaged records below the durable mark that is still in the log.
///
/// `before` is the end of the last intact record, and `after` the beginning of the next intact one. The missing records
/// must follow `before` and end with the checksum of `after`, so only the exact records that were lost can fit. Until
/// they are repaired the range is neither served nor skipped, and this member does not count toward the quorum.
public record CorruptRange(LogPoint before, LogPoint after, String file, String why) {
    /// The size of the largest range that is repaired in place. For a larger one, the next startup truncates the
    /// log at the range, and the rest is refetched.
    public static final long MAX_BYTES = 64L << 20;

    public long bytes() {
        return after.position() - before.position();
    }

    boolean isRepairable() {
        return bytes() <= MAX_BYTES;
    }

    boolean overlaps(CorruptRange other) {
        return before.position() < other.after.position() && other.before.position() < after.position();
    }
}
