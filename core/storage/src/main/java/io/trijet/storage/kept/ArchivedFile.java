// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// A kept file that is stored completely in the archive, as the object with this name.
///
/// `from`, `to` and `checksum` are those of the file, whose size is `bytes`; `indexChecksum` covers everything after
/// its records. No message in it is newer than `newestMillis`.
public record ArchivedFile(
        String object, long from, long to, long bytes, int checksum, int indexChecksum, long newestMillis) {
    public ArchivedFile {
        if (from >= to || bytes <= 0) throw new IllegalArgumentException("not a file: " + from + ".." + to);
    }

    /// Returns true if this file's range of the log contains that of `other`, which is then redundant.
    public boolean covers(ArchivedFile other) {
        return from <= other.from && other.to <= to;
    }
}
