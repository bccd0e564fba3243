// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

/// Thrown if a record is in the archive and not stored locally. If `isOnItsWay` is true, the record is being fetched:
/// this is not an error, and a retry will soon succeed. Otherwise the message explains why the record is unavailable.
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
