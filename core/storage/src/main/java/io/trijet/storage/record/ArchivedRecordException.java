// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

/// Thrown if a record is in the archive and not here. Nothing is wrong with it while it `isOnItsWay`: then reading it
/// again succeeds soon. Otherwise the message tells people why it cannot be had.
public final class ArchivedRecordException extends CorruptRecordException {
    private static final long serialVersionUID = 1;

    private final boolean isOnItsWay;

    public ArchivedRecordException(long position, String what, boolean isOnItsWay) {
        super(position, what);
        this.isOnItsWay = isOnItsWay;
    }

    public boolean isOnItsWay() {
        return isOnItsWay;
    }
}
