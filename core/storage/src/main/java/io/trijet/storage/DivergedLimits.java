// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Limits for the truncated tails that are kept in `diverged/`.
///
/// - `bytes`: total size; `count`: number of files. Above either limit the oldest files are deleted, and each deletion
///   is logged first. The newest tail is always kept, however large, because it is the one that an operator may need.
public record DivergedLimits(long bytes, int count) {
    public DivergedLimits {
        if (bytes < 0) throw new IllegalArgumentException("diverged-bytes must be 0 or more, was " + bytes);
        if (count < 1) throw new IllegalArgumentException("diverged-count must be at least 1, was " + count);
    }

    /// Returns the default limits: 4 GiB and 100 files.
    public static DivergedLimits defaults() {
        return new DivergedLimits(4L << 30, 100);
    }
}
