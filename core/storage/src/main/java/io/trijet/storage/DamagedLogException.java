// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;

/// Thrown if bytes that were durable have changed. The message names file, position and remedy.
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1;

    private final long position;

    public DamagedLogException(String file, long position, String what) {
        super("the log is damaged at position " + position + " in " + file + ": " + what
                + ". Nothing was changed, and no other node has a replica. Keep this directory:"
                + " 'trijet log messages' prints the messages before the damage. Restore a backup into another"
                + " directory, and resend the messages that it lacks: see recovery.md in the documentation");
        this.position = position;
    }

    /// Returns the position of the first damaged record. The log below it is intact.
    public long position() {
        return position;
    }
}
