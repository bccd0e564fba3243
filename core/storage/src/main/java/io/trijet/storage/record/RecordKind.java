// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Kinds of records in the commit log. The code is stored in the header; an unknown code stops the node.
public enum RecordKind {
    /// One send request: one or more RocketMQ messages in wire format.
    MESSAGES(1),
    /// First record of a leader's term, without payload.
    TERM_OPENING(2),
    /// A change of broker state, such as topics, consumer groups, offsets or locks. The broker defines the payload.
    STATE(3),
    /// The oldest position that the log still needs: replicas may delete below it. Payload: the position, 8
    /// bytes.
    LOG_START(4),
    /// Fills the rest of a segment.
    PADDING(5),
    /// The directory ids of the voters, in mode `raft`. The replication module defines the payload.
    VOTERS(6),
    /// A changed voting configuration (`raft`). The replication module defines the payload.
    CONFIGURATION(7),
    /// The start positions of topics that have their own retention; earlier messages are not served. The broker
    /// defines the payload.
    TOPIC_START(8);

    /// The results of `of`, which is called for every record.
    private static final List<Optional<RecordKind>> ALL =
            Stream.of(values()).map(Optional::of).toList();

    private final int code;

    RecordKind(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /// Returns the kind with this code; empty if only a later version knows it.
    public static Optional<RecordKind> of(int code) {
        boolean known = code >= 1 && code <= ALL.size();
        return known ? ALL.get(code - 1) : Optional.empty();
    }
}
