// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// A member's progress in storing kept messages: it has all that lie below `end`. The position and checksum of its last
/// kept record prove that it belongs to the same log; they are -1 and 0 if there is none.
public record KeptPoint(long end, long record, int crc) {
    public static final KeptPoint NOTHING = new KeptPoint(0, -1, 0);
}
