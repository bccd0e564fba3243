// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.environment.Address;
import io.trijet.protocol.SignedText;
import io.trijet.protocol.name.Language;
import io.trijet.shard.request.Principal;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The client that makes a call, as the call's headers describe it.
public record Caller(Principal principal, GrpcClientConnection connection) {
    /// Reads the caller from a call's headers. `headers` returns a header's value, or an empty string if it is
    /// absent.
    public static Caller of(GrpcClientConnection connection, UnaryOperator<String> headers) {
        // The Node.js client reports its language as HTTP.
        var language = headers.apply("user-agent").startsWith("grpc-node-js")
                ? Language.NODE_JS
                : language(headers.apply("x-mq-language"));
        var authorization = headers.apply("authorization");
        var proof = authorization.isEmpty()
                ? Optional.<SignedText>empty()
                : Authorization.read(authorization, headers.apply("x-mq-date-time"));
        return new Caller(
                new Principal(
                        headers.apply("x-mq-client-id"),
                        language,
                        headers.apply("x-mq-client-version"),
                        proof,
                        connection.closings()),
                connection);
    }

    private static Language language(String name) {
        for (var language : Language.all()) if (language.name().equalsIgnoreCase(name)) return language;
        return Language.OTHER;
    }

    public String clientId() {
        return principal.clientId();
    }

    public Language language() {
        return principal.language();
    }

    public Address remote() {
        return connection.remote();
    }

    /// Returns the approximate memory use.
    public int roughBytes() {
        int proof = principal
                .proof()
                .map(signed -> 160
                        + signed.user().length()
                        + signed.text().length()
                        + signed.signature().length())
                .orElse(0);
        return 128 + clientId().length() + principal.release().length() + proof;
    }

    public ClientKey client() {
        return new ClientKey(Objects.requireNonNullElse(principal.user(), ""), clientId());
    }
}
