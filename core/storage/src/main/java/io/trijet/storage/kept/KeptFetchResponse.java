// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;

/// The response to a member that has kept messages up to a `KeptPoint` and requests those that follow.
public sealed interface KeptFetchResponse {
    /// A chunk of the next file, starting at `offset`. `file` is the file's number on the responder, and `total` is
    /// its size.
    record Piece(long file, long total, long offset, MemorySegment bytes) implements KeptFetchResponse {}

    /// The response when there is no file to send: the requester has all long-retention messages below the log
    /// position `end`. An `end` of 0 means that the responder cannot serve the request at the moment.
    record Whole(long end) implements KeptFetchResponse {}

    /// The responder does not recognize the requester's last record. The requester's files may belong to a
    /// different log, so it must fetch everything again.
    record Unknown() implements KeptFetchResponse {}
}
