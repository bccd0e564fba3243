// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// How far a member has what must be kept besides the log: all of it that lies below `end`. The last record that it
/// keeps, by position and checksum, proves that it is of the same log; -1 and 0 without one.
public record KeptPoint(long end, long record, int crc) {
    public static final KeptPoint NOTHING = new KeptPoint(0, -1, 0);
}
