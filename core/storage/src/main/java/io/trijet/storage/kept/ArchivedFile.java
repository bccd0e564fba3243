// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// A kept file that is in the archive, whole, as the object with this name.
///
/// `from`, `to` and `checksum` are those of the file, which has `bytes`; `indexChecksum` is that of all that comes
/// after its records. No message in it is younger than `newestMillis`.
public record ArchivedFile(
        String object, long from, long to, long bytes, int checksum, int indexChecksum, long newestMillis) {
    public ArchivedFile {
        if (from >= to || bytes <= 0) throw new IllegalArgumentException("not a file: " + from + ".." + to);
    }

    /// True if this one makes the other one unnecessary.
    public boolean covers(ArchivedFile other) {
        return from <= other.from && other.to <= to;
    }
}
