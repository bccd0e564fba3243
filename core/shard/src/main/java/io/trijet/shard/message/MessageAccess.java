// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.message;

import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.shard.request.ArrivedRequest;
import java.util.Optional;

/// Authorizes a request that names a message by its physical offset, once the message's topic is known.
public interface MessageAccess {
    /// Returns the error response if the sender lacks permission for `topic`.
    Optional<Response> rejection(Request.OfMessage request, ArrivedRequest by, String topic);
}
