// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.SignedText;
import io.trijet.protocol.name.Language;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A client whose requests enter the node as values, that is, a version 5 client. `release` is its version, `proof` the
/// signature of its call, and `connection` the endpoint of the network connection on which the call arrived.
public record Principal(
        String clientId, Language language, String release, Optional<SignedText> proof, CloseListeners connection) {
    /// Returns the user name that the client claims, or null if its call is not signed.
    public @Nullable String user() {
        return proof.map(SignedText::user).orElse(null);
    }
}
