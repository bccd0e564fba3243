// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.login;

import java.net.URI;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLContext;

/// The OpenID Connect provider at which people log in, and what it calls this cluster.
///
/// `rolesClaim` is the claim of its tokens with a person's roles; dots lead into objects. `tls` is set where the
/// provider's certificate is not from a public issuer. `key` seals what browsers keep: nodes that have the same one
/// know each other's people.
public record LoginSettings(
        URI issuer,
        String clientId,
        Optional<String> clientSecret,
        String rolesClaim,
        Optional<SSLContext> tls,
        SecretKey key) {
    /// Throws `IllegalArgumentException` unless what is asked there stays secret: HTTPS, or plain HTTP on this
    /// machine.
    public static URI checked(URI uri) {
        return ProviderClient.checked(uri);
    }

    /// Never shows secrets.
    @Override
    public String toString() {
        return "login at " + issuer + " as " + clientId;
    }
}
