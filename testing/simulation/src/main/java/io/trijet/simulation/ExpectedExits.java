// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.io.IOException;
import java.util.regex.Pattern;

/// The errors with which a machine's process may end, after the disk faults that it has had. Any other exit is a
/// violation.
final class ExpectedExits {
    private static final Pattern DEVICE_ERROR = Pattern.compile("Input/output error$");
    private static final Pattern FATAL_DAMAGE =
            Pattern.compile("when restarted refetches its log|a part of a bad sector");
    private static final Pattern FULL_DISK = Pattern.compile("No space left on device$");
    private static final Pattern FULL_LOG = Pattern.compile("/log/\\d{20}: " + FULL_DISK);

    private boolean hasBadDisk;
    private boolean wasFilled;
    private boolean mayBeDamaged;

    /// Records that a write or an fsync will fail.
    void deviceFails() {
        hasBadDisk = true;
    }

    /// Records that another program has filled the disk. A start may then fail, and so may the log, which writes a
    /// record a moment after it has accepted it. In a running process, every other file must wait for space.
    void diskFills() {
        wasFilled = true;
    }

    /// Records that the log may be corrupt. The process stops if the log also diverges there, or if the device rejects
    /// a write to a bad sector.
    void logIsDamaged() {
        mayBeDamaged = true;
    }

    boolean includes(Throwable why, boolean isStarting) {
        return (hasBadDisk && isCausedBy(why, DEVICE_ERROR))
                || (wasFilled && isCausedBy(why, isStarting ? FULL_DISK : FULL_LOG))
                || (mayBeDamaged && isCausedBy(why, FATAL_DAMAGE));
    }

    private static boolean isCausedBy(Throwable why, Pattern error) {
        for (var cause = why; cause != null; cause = cause.getCause())
            if (cause instanceof IOException
                    && error.matcher(String.valueOf(cause.getMessage())).find()) return true;
        return false;
    }
}
