// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

import java.io.IOException;

/// Thrown if bytes are not an intact record, or not the record that belongs at this position.
public class CorruptRecordException extends IOException {
    private static final long serialVersionUID = 1;

    private final long position;

    public CorruptRecordException(long position, String what) {
        super("record at position " + position + ": " + what);
        this.position = position;
    }

    /// Returns the position of the corrupt record.
    public long position() {
        return position;
    }
}
