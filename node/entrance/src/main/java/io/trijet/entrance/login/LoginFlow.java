// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.Prompt;
import io.trijet.config.LoginSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// Redirects a browser to the provider and back (OpenID Connect's authorization code flow, with PKCE), and afterwards
/// identifies it by a cookie. Thread-safe; calls may wait for the provider.
///
/// Nodes keep no session state: all of it is sealed in the browser's cookies.
public final class LoginFlow {
    /// The path to which the provider redirects the browser after a login.
    public static final String CALLBACK = "/login/callback";
    public static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);
    /// The lifetime of a session. Afterwards the browser is redirected to the provider again, which need not prompt
    /// for credentials.
    public static final Duration SESSION = Duration.ofHours(1);

    /// The maximum length of a cookie's value. Browsers store up to 4,096 bytes per cookie, including its name.
    private static final int MAX_COOKIE_CHARS = 3_800;

    /// The state of a login in progress. `view` is the console view to return to afterwards.
    private record PendingLogin(String state, String nonce, String verifier, String view) {}

    /// The content of a session cookie. `claim` describes the token claim that the roles came from. It is null if
    /// it would make the cookie too large, or if an earlier version wrote the cookie.
    private record Session(
            String name, List<String> roles, @Nullable String claim) {}

    /// A redirect for the browser, with the value of the cookie to set.
    public record Step(String location, String cookie) {}

    /// A successful login: the person, the view that was passed to `begin`, and the value of the session cookie.
    public record Finished(Person person, String view, String cookie) {}

    private final LoginSettings settings;
    private final IdentityProvider provider;
    private final InstantSource clock;
    private final Supplier<Collection<String>> clusterRoles;
    private final SealedText begun;
    private final SealedText session;

    /// Creates the flow. A person's roles are ignored unless `clusterRoles` contains them.
    public LoginFlow(LoginSettings settings, InstantSource clock, Supplier<Collection<String>> clusterRoles) {
        this.settings = settings;
        this.clock = clock;
        this.clusterRoles = clusterRoles;
        provider = new IdentityProvider(settings, clock);
        begun = new SealedText("log-in", settings.key());
        session = new SealedText("session", settings.key());
    }

    /// Starts a login and returns the redirect to the provider. `origin` is this server's origin as the browser
    /// sees it, such as `https://mq1:8071`. If `reauthenticates` is true, the provider prompts for credentials even
    /// if the browser has a session there.
    public Step begin(String origin, String view, boolean reauthenticates) throws LoginException {
        var state = new State();
        var nonce = new Nonce();
        var verifier = new CodeVerifier();
        var scope = new Scope(settings.scopes().toArray(String[]::new));
        var request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scope, new ClientID(settings.clientId()), callback(origin))
                .endpointURI(provider.authorization())
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256);
        if (reauthenticates) request.prompt(new Prompt(Prompt.Type.LOGIN));
        var next = new PendingLogin(state.getValue(), nonce.getValue(), verifier.getValue(), view);
        return new Step(
                request.build().toURI().toString(),
                begun.seal(json(next), clock.instant().plus(LOGIN_TIMEOUT)));
    }

    private static URI callback(String origin) throws LoginException {
        try {
            return new URI(origin + CALLBACK);
        } catch (URISyntaxException e) {
            throw new LoginException("the Host header is malformed: " + Excerpt.of(origin), e);
        }
    }

    /// Completes a login with the authorization code that the provider passed to the callback.
    public Finished finish(String origin, String cookie, String state, String code) throws LoginException {
        var known = begun.open(cookie, clock.instant())
                .map(text -> JsonMapper.shared().readValue(text, PendingLogin.class))
                .filter(each -> MessageDigest.isEqual(bytes(each.state), bytes(state)))
                .orElseThrow(() ->
                        new LoginException("this login was not started here by this browser, or was started more than "
                                + LOGIN_TIMEOUT.toMinutes() + " minutes ago"));
        if (code.isBlank()) throw new LoginException("the provider sent no authorization code");
        var claims = provider.claims(provider.idToken(new AuthorizationCodeGrant(
                new AuthorizationCode(code), callback(origin), new CodeVerifier(known.verifier))));
        if (!known.nonce.equals(claims.getClaim("nonce")))
            throw new LoginException("the token belongs to another login");
        var person = person(claims);
        return new Finished(person, known.view, cookie(person));
    }

    /// Returns the exception for a callback that carries an error instead of a code (RFC 6749 4.1.2.1).
    public static LoginException rejection(String error, String description) {
        return new LoginException("the provider returned an error: "
                + Excerpt.of(description.isBlank() ? error : error + ": " + description));
    }

    private Person person(JWTClaimsSet claims) {
        var name = text(claims, "preferred_username").or(() -> text(claims, "email"));
        var claim = RolesClaim.read(settings.rolesClaim(), claims.getClaims());
        var mapping = settings.roleMapping();
        var roles = mapping.roles(claim.groups());
        boolean isMapped = !mapping.isEmpty() && !claim.groups().isEmpty();
        return new Person(
                name.orElseGet(claims::getSubject),
                roles.stream().filter(clusterRoles.get()::contains).toList(),
                claim.description() + (isMapped ? ", which oidc-role-mapping maps to " + Excerpt.of(roles) : ""));
    }

    private static Optional<String> text(JWTClaimsSet claims, String name) {
        return claims.getClaim(name) instanceof String text && !text.isBlank() ? Optional.of(text) : Optional.empty();
    }

    private String cookie(Person person) throws LoginException {
        var until = clock.instant().plus(SESSION);
        var whole = session.seal(json(new Session(person.name(), person.roles(), person.claim())), until);
        if (whole.length() <= MAX_COOKIE_CHARS) return whole;
        var brief = session.seal(json(new Session(person.name(), person.roles(), null)), until);
        if (brief.length() <= MAX_COOKIE_CHARS) return brief;
        throw new LoginException(Excerpt.of(person.name()) + " has too many roles");
    }

    /// Returns the person identified by a session cookie, or empty if the cookie is invalid or has expired.
    public Optional<Person> ofCookie(String cookie) {
        var unknown = "the claim '" + settings.rolesClaim() + "' was read at login";
        return session.open(cookie, clock.instant())
                .map(text -> JsonMapper.shared().readValue(text, Session.class))
                .map(kept -> new Person(kept.name, kept.roles, Objects.requireNonNullElse(kept.claim, unknown)));
    }

    /// Verifies a bearer token of the provider and returns the person that it identifies. Returns empty for text
    /// that is not a JSON Web Token, such as a node's own token.
    public Optional<Person> ofToken(String text) throws LoginException {
        JWT token;
        try {
            token = JWTParser.parse(text);
        } catch (ParseException | RuntimeException _) {
            // The library throws a `NullPointerException` for a header that is JSON's `null`.
            return Optional.empty();
        }
        return Optional.of(person(provider.claims(token)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }
}
