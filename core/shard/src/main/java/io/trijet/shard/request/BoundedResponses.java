// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.StepwiseEncoder;
import io.trijet.shard.ShardContext;
import java.util.Optional;

/// Encodes responses whose size depends on what clients have stored or registered. Repetitions and escapes can make
/// such a response larger than the heap, so encoding stops at the frame limit, or at the room in the share `REQUESTS`.
///
/// Nothing is reserved: the caller passes a response to its connection at once, and charges an incomplete body itself.
/// Thread-safe.
public final class BoundedResponses {
    /// The number of copies of a body that are on the heap at once.
    private static final int COPIES = 2;

    private static final String TOO_LARGE = "the response exceeds frame-limit: ";

    private final MemoryAccount memory;
    private final int frameBytes;

    public BoundedResponses(ShardContext context) {
        memory = context.account(MemoryHolder.ENCODED_RESPONSES);
        // Clients accept frames of the default size even if the node accepts only smaller ones.
        frameBytes = Math.max(
                Limits.DEFAULT.frameBytes(),
                context.config().settings().protocol().frameBytes());
    }

    /// Returns a response with this body, or a rejection. `remedy` says how to get a smaller response.
    public Response encode(JsonValue body, String remedy) {
        return encode(body, frameBytes, TOO_LARGE + remedy);
    }

    /// Returns a response with this body, or a rejection. `whenTooLarge` is the error message above `maxBytes`.
    public Response encode(JsonValue body, int maxBytes, String whenTooLarge) {
        return encodeMore(new StepwiseEncoder(body), maxBytes, maxBytes, whenTooLarge)
                .orElseThrow();
    }

    /// Like `encode`, but writes only about `stepBytes` more of the body. Returns empty if another step is needed.
    public Optional<Response> encodeStep(StepwiseEncoder body, int stepBytes, String remedy) {
        return encodeMore(body, stepBytes, frameBytes, TOO_LARGE + remedy);
    }

    private Optional<Response> encodeMore(StepwiseEncoder body, int stepBytes, int maxBytes, String whenTooLarge) {
        long allowedBytes = Math.min(maxBytes, Math.max(memory.minimumBytes(), memory.freeBytes() / COPIES));
        if (body.writeUpTo(Math.min(allowedBytes, body.minBytes() + stepBytes)))
            return Optional.of(Response.ok(body.finish()));
        if (body.minBytes() <= allowedBytes) return Optional.empty();
        return Optional.of(
                allowedBytes < maxBytes
                        ? Response.reject(ResponseCode.SYSTEM_BUSY, memory.reject())
                        : Response.reject(ResponseCode.SYSTEM_ERROR, whenTooLarge));
    }
}
