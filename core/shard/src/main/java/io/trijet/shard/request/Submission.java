// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Result;
import java.util.Optional;
import java.util.function.Consumer;

/// The sender of a request that entered the node as a value, and the return path for its result. Without a `principal`
/// the sender is the node itself. `key` is the secret with which the principal signed, once that is verified.
public record Submission(Optional<Principal> principal, Optional<RequestSignature> key, Consumer<Result> reply) {
    public Submission replying(Consumer<Result> other) {
        return new Submission(principal, key, other);
    }

    /// Adds the user's name to a frame that is forwarded to the leader, as a remoting client would. A request
    /// without a body is also signed. Such a request may wait at the leader, which afterwards checks the signature
    /// to verify that the user still exists.
    Frame identify(Frame frame) {
        var user = principal.map(Principal::user);
        if (user.isEmpty()) return frame;
        if (key.isPresent() && frame.body().byteSize() == 0) return key.get().sign(frame, user.get());
        return frame.withFields(Fields.builder()
                .addAll(frame.fields())
                .add(RequestSignature.ACCESS_KEY, user.get())
                .build());
    }
}
