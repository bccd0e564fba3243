// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;

/// The response to a member that has kept messages up to a `KeptPoint` and requests those that follow.
public sealed interface KeptFetchResponse {
    /// Bytes of the next file, from `offset` on. `file` names it among those of the member that answers; it has
    /// `total`.
    record Piece(long file, long total, long offset, MemorySegment bytes) implements KeptFetchResponse {}

    /// There is nothing more: what is not kept below `end` need not be. 0 if this member does not know that, or not
    /// yet.
    record Whole(long end) implements KeptFetchResponse {}

    /// What the asking member has is not known here: it may be of another log, and must be begun anew.
    record Unknown() implements KeptFetchResponse {}
}
