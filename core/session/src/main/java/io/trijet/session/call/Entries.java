// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import java.util.Optional;

/// The limit on the entries of one call: messages to send, or to acknowledge. Pure.
public final class Entries {
    /// The maximum number of entries in a call. Official clients send one.
    public static final int MAX_COUNT = 1024;

    private Entries() {}

    /// Returns the error that rejects the whole call if `count` exceeds the limit; otherwise empty.
    public static Optional<Status> fault(int count) {
        if (count <= MAX_COUNT) return Optional.empty();
        return Optional.of(Statuses.of(
                Code.BAD_REQUEST,
                "a call can have at most " + MAX_COUNT + " entries, this one has " + count + "; split it"));
    }
}
