// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A part of a file, or the metadata needed to open it, that is not in the page cache.
public interface ColdRange {
    /// Reads the range into the page cache on an I/O thread, then posts `loaded` to `lane`. Up to `readAheadBytes`
    /// that follow the range are loaded too, but `loaded` need not wait for them.
    ///
    /// `loaded` runs exactly once, even if the file was closed or deleted, or cannot be read. The repeated read
    /// then reports the error.
    void load(ReadPriority priority, long readAheadBytes, Lane lane, Runnable loaded);
}
