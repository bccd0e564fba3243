// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import io.trijet.config.LoginSettings;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An OpenID Connect provider: its endpoints, and the tokens that it issues. Thread-safe; calls block.
///
/// Its discovery document is fetched on first use and cached; its keys are fetched again when a token uses an unknown
/// key. The Nimbus SDK builds the requests and parses the responses, and `ProviderClient` sends them.
final class IdentityProvider {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(5);
    private static final List<String> USED_FIELDS = List.of(
            "issuer", "authorization_endpoint", "token_endpoint", "jwks_uri", "token_endpoint_auth_methods_supported");

    /// The endpoints and verifier derived from the discovery document. `wantsSecretInForm` is true if the provider
    /// does not accept the client secret as basic authentication.
    private record Discovered(URI authorization, URI token, boolean wantsSecretInForm, TokenVerifier verifier) {}

    private final LoginSettings settings;
    private final ProviderClient client;
    private final InstantSource clock;
    private volatile @Nullable Discovered discovered;
    private volatile Instant nextTry = Instant.MIN;

    IdentityProvider(LoginSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        client = new ProviderClient(settings.tls(), REQUEST_TIMEOUT);
    }

    /// Returns the authorization endpoint, where people log in.
    URI authorization() throws LoginException {
        return discovered().authorization;
    }

    /// Exchanges an authorization code for an ID token. The token is not verified yet.
    JWT idToken(AuthorizationCodeGrant grant) throws LoginException {
        try {
            var body = client.send(tokenRequest(discovered(), grant).toHTTPRequest());
            // `OIDCTokenResponse` would require an access token, which a login does not use.
            return JWTParser.parse(JSONObjectUtils.getString(JSONObjectUtils.parse(body), "id_token"));
        } catch (IOException e) {
            throw new LoginException("the provider rejected the authorization code: " + e.getMessage(), e);
        } catch (ParseException | java.text.ParseException e) {
            throw new LoginException("the provider's response has no ID token: " + e.getMessage(), e);
        }
    }

    /// Builds the token request with only one method of client authentication (RFC 6749 2.3): Okta rejects
    /// `client_id` in the form together with basic authentication.
    private TokenRequest tokenRequest(Discovered provider, AuthorizationCodeGrant grant) {
        var id = new ClientID(settings.clientId());
        if (settings.clientSecret().isEmpty()) return new TokenRequest.Builder(provider.token, id, grant).build();
        var secret = new Secret(settings.clientSecret().get());
        var authentication =
                provider.wantsSecretInForm ? new ClientSecretPost(id, secret) : new ClientSecretBasic(id, secret);
        return new TokenRequest.Builder(provider.token, authentication, grant).build();
    }

    /// Verifies a token and returns its claims.
    JWTClaimsSet claims(JWT token) throws LoginException {
        return discovered().verifier.claims(token);
    }

    private Discovered discovered() throws LoginException {
        var before = discovered;
        if (before != null) return before;
        // Otherwise every invalid token would trigger a request to the provider.
        if (clock.instant().isBefore(nextTry))
            throw new LoginException("the provider " + settings.issuer() + " did not respond to a recent request");
        try {
            var found = discover();
            discovered = found;
            return found;
        } catch (IOException | ParseException | IllegalArgumentException e) {
            nextTry = clock.instant().plus(RETRY_BACKOFF);
            throw new LoginException(
                    "cannot get the discovery document of the provider " + settings.issuer() + ": " + e.getMessage(),
                    e);
        }
    }

    /// Fetches the discovery document. Parses only the fields that a login uses, because the SDK rejects the whole
    /// document if any other field is invalid.
    private Discovered discover() throws IOException, ParseException {
        var issuer = new Issuer(settings.issuer());
        var document = JSONObjectUtils.parse(client.send(new OIDCProviderConfigurationRequest(issuer).toHTTPRequest()));
        document.keySet().retainAll(USED_FIELDS);
        var metadata = AuthorizationServerMetadata.parse(document);
        if (!metadata.getIssuer().equals(issuer))
            throw new IOException("its issuer is '" + metadata.getIssuer() + "', and oidc-issuer must match it");
        return new Discovered(
                checked("authorization_endpoint", metadata.getAuthorizationEndpointURI()),
                checked("token_endpoint", metadata.getTokenEndpointURI()),
                wantsSecretInForm(metadata.getTokenEndpointAuthMethods()),
                verifier(checked("jwks_uri", metadata.getJWKSetURI())));
    }

    private static URI checked(String name, @Nullable URI endpoint) throws IOException {
        if (endpoint == null) throw new IOException("it has no " + name);
        try {
            return LoginSettings.checked(endpoint);
        } catch (IllegalArgumentException e) {
            throw new IOException("its " + name + " is '" + endpoint + "': " + e.getMessage(), e);
        }
    }

    private static boolean wantsSecretInForm(@Nullable List<ClientAuthenticationMethod> methods) {
        return methods != null
                && methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST)
                && !methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
    }

    private TokenVerifier verifier(URI keys) throws IOException {
        var source = JWKSourceBuilder.<SecurityContext>create(
                        keys.toURL(),
                        _ -> new Resource(client.send(new HTTPRequest(HTTPRequest.Method.GET, keys)), null))
                .refreshAheadCache(false)
                .build();
        return new TokenVerifier(settings.issuer().toString(), settings.clientId(), source);
    }
}
