// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

/// Thrown if a record is in the archive and not stored locally. If `isBeingFetched` is true, the record is being
/// fetched: this is not an error, and a retry will soon succeed. Otherwise the message explains why the record is
/// unavailable.
public final class ArchivedRecordException extends CorruptRecordException {
    private static final long serialVersionUID = 1;

    private final boolean isBeingFetched;

    public ArchivedRecordException(long position, String what, boolean isBeingFetched) {
        super(position, what);
        this.isBeingFetched = isBeingFetched;
    }

    public boolean isBeingFetched() {
        return isBeingFetched;
    }
}
