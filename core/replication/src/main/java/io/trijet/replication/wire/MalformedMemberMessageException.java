// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

/// Bytes from another member that are no message. Carries no stack: it is counted and logged.
public final class MalformedMemberMessageException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedMemberMessageException(String what) {
        super(what, null, false, false);
    }
}
