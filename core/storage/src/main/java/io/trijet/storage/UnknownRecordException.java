// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;

/// Thrown for an intact record of an unknown kind: a later version wrote it, and only that version may use this log.
public final class UnknownRecordException extends IOException {
    private static final long serialVersionUID = 1;

    public UnknownRecordException(long position, int kind) {
        super("the record at position " + position + " has kind " + kind
                + ", which this version does not support: start the version that wrote it");
    }
}
