// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.trijet.config.LoginSettings;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// An OpenID Connect provider: where people log in, and whose tokens are believed. Any thread; calls block.
///
/// What it says of itself is read at the first use and kept; its keys are read again when a token has another one.
final class IdentityProvider {
    /// Only such with a public key: the provider alone can sign.
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private static final String ISSUER = "issuer";
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /// What the provider says of itself.
    private record Known(URI authorization, URI token, DefaultJWTProcessor<SecurityContext> tokens) {}

    private final LoginSettings settings;
    private final ProviderClient client;
    private final InstantSource clock;
    private volatile @Nullable Known known;
    private volatile Instant nextTry = Instant.MIN;

    IdentityProvider(LoginSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        client = new ProviderClient(settings.tls(), PATIENCE);
    }

    /// Where people log in.
    URI authorization() throws LoginException {
        return known().authorization;
    }

    /// The token that says who logged in, for the code that the browser brought.
    String idToken(String code, String redirect, String verifier) throws LoginException {
        var form = Map.of(
                "grant_type", "authorization_code",
                "code", code,
                "redirect_uri", redirect,
                "client_id", settings.clientId(),
                "code_verifier", verifier);
        try {
            var answer = client.post(known().token, form, settings.clientId(), settings.clientSecret());
            return answer.path("id_token").asString("");
        } catch (IOException e) {
            throw new LoginException("the provider did not take the code: " + e.getMessage(), e);
        }
    }

    /// Whom a token names. It has to be signed by the provider, for this cluster, and not to be over; `nonce` is
    /// the one of the log-in that it has to belong to.
    Person person(String token, Optional<String> nonce) throws LoginException {
        var claims = claims(token);
        if (nonce.isPresent() && !nonce.get().equals(claims.getClaim("nonce")))
            throw new LoginException("the token belongs to another log-in");
        var name = text(claims, "preferred_username").or(() -> text(claims, "email"));
        return new Person(name.orElseGet(claims::getSubject), roles(claims));
    }

    private JWTClaimsSet claims(String token) throws LoginException {
        try {
            return known().tokens.process(token, null);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            throw new LoginException("the token is not believed: " + e.getMessage(), e);
        }
    }

    private static Optional<String> text(JWTClaimsSet claims, String name) {
        return claims.getClaim(name) instanceof String text && !text.isBlank() ? Optional.of(text) : Optional.empty();
    }

    /// A claim with one role, or a list. Keycloak's groups are paths.
    private List<String> roles(JWTClaimsSet claims) {
        Object found = claims.getClaims();
        for (var part : settings.rolesClaim().split("\\.", -1))
            found = found instanceof Map<?, ?> object && object.containsKey(part) ? object.get(part) : List.of();
        var roles = new LinkedHashSet<String>();
        for (var role : found instanceof List<?> list ? list : List.of(found))
            if (role instanceof String text) roles.add(text.startsWith("/") ? text.substring(1) : text);
        return List.copyOf(roles);
    }

    private Known known() throws LoginException {
        var before = known;
        if (before != null) return before;
        // Whoever sends a wrong token could otherwise let the node ask for each.
        if (clock.instant().isBefore(nextTry))
            throw new LoginException("the provider " + settings.issuer() + " did not answer a moment ago");
        var page =
                URI.create(settings.issuer().toString().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        try {
            var found = read(client.get(page));
            known = found;
            return found;
        } catch (IOException e) {
            nextTry = clock.instant().plus(PAUSE);
            throw new LoginException("the provider " + settings.issuer() + " does not say how to log in: " + e, e);
        }
    }

    private Known read(JsonNode page) throws IOException {
        var issuer = page.path(ISSUER).asString("");
        if (!issuer.equals(settings.issuer().toString()))
            throw new IOException("it calls itself '" + issuer + "', and oidc-issuer has to be the same");
        return new Known(
                endpoint(page, "authorization_endpoint"),
                endpoint(page, "token_endpoint"),
                tokens(endpoint(page, "jwks_uri"), issuer));
    }

    private static URI endpoint(JsonNode page, String name) throws IOException {
        var text = page.path(name).asString("");
        try {
            return LoginSettings.checked(URI.create(text));
        } catch (IllegalArgumentException e) {
            throw new IOException("its " + name + " is '" + text + "': " + e.getMessage(), e);
        }
    }

    private DefaultJWTProcessor<SecurityContext> tokens(URI keys, String issuer) throws MalformedURLException {
        var source = JWKSourceBuilder.<SecurityContext>create(
                        keys.toURL(), url -> new Resource(client.text(URI.create(url.toString())), null))
                .refreshAheadCache(false)
                .build();
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, source));
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(
                settings.clientId(), new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("sub", "exp", "iat")));
        return processor;
    }
}
