// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

/// Thrown for bytes from another member that are not a valid message. Has no stack trace: it is counted and logged.
public final class MalformedMemberMessageException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedMemberMessageException(String what) {
        super(what, null, false, false);
    }
}
