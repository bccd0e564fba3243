// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import io.trijet.config.LoginSettings;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/// Leads a browser to the provider and back (OpenID Connect's authorization code flow, with PKCE), and knows who
/// it is afterwards by a cookie. Any thread; calls may wait for the provider.
///
/// Nodes keep nothing of it: what is to be known again is sealed in the browser's cookies.
public final class LoginFlow {
    /// Where the provider sends the browser back to.
    public static final String CALLBACK = "/login/callback";
    public static final Duration PATIENCE = Duration.ofMinutes(10);
    /// Then the browser goes to the provider again, which may not ask anew.
    public static final Duration SESSION = Duration.ofHours(1);

    /// Browsers keep cookies of 4,096 bytes, with their names.
    private static final int LONGEST_COOKIE = 3_800;

    private static final int RANDOM_BYTES = 32;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    /// A log-in that was begun. `view` is where the browser wants to be afterwards.
    private record Begun(String state, String nonce, String verifier, String view) {}

    /// Where the browser goes next, and the value of the cookie that it keeps.
    public record Step(String location, String cookie) {}

    private final LoginSettings settings;
    private final IdentityProvider provider;
    private final InstantSource clock;
    private final SealedText begun;
    private final SealedText session;
    private final SecureRandom random = new SecureRandom();

    public LoginFlow(LoginSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        provider = new IdentityProvider(settings, clock);
        begun = new SealedText("log-in", settings.key());
        session = new SealedText("session", settings.key());
    }

    /// `origin` is this server as the browser knows it: `https://mq1:8071`.
    public Step begin(String origin, String view) throws LoginException {
        var next = new Begun(random(), random(), random(), view);
        var query = new LinkedHashMap<String, String>();
        query.put("response_type", "code");
        query.put("client_id", settings.clientId());
        query.put("redirect_uri", origin + CALLBACK);
        query.put("scope", "openid profile email");
        query.put("state", next.state);
        query.put("nonce", next.nonce);
        query.put("code_challenge", challenge(next.verifier));
        query.put("code_challenge_method", "S256");
        return new Step(
                location(provider.authorization(), query),
                begun.seal(json(next), clock.instant().plus(PATIENCE)));
    }

    private static String location(URI page, Map<String, String> query) {
        var fields = query.entrySet().stream()
                .map(field -> field.getKey() + "=" + ProviderClient.encoded(field.getValue()))
                .collect(Collectors.joining("&"));
        return page + (page.getRawQuery() == null ? "?" : "&") + fields;
    }

    /// The browser is back with a code. Of the person's roles those count that the cluster has (`isRole`). The
    /// step's location is the view that `begin` was given.
    public Step finish(String origin, String cookie, String state, String code, Predicate<String> isRole)
            throws LoginException {
        var known = begun.open(cookie, clock.instant())
                .map(text -> JsonMapper.shared().readValue(text, Begun.class))
                .filter(each -> MessageDigest.isEqual(bytes(each.state), bytes(state)))
                .orElseThrow(() -> new LoginException("this browser did not begin this log-in here, or more than "
                        + PATIENCE.toMinutes() + " minutes ago"));
        var token = provider.idToken(code, origin + CALLBACK, known.verifier);
        var person = provider.person(token, Optional.of(known.nonce));
        var roles = person.roles().stream().filter(isRole).toList();
        var sealed = session.seal(
                json(new Person(person.name(), roles)), clock.instant().plus(SESSION));
        if (sealed.length() > LONGEST_COOKIE) throw new LoginException(person.name() + " has too many roles");
        return new Step(known.view, sealed);
    }

    /// Who keeps this cookie; empty if nobody is logged in.
    public Optional<Person> ofCookie(String cookie) {
        return session.open(cookie, clock.instant())
                .map(text -> JsonMapper.shared().readValue(text, Person.class));
    }

    /// Whom a token of the provider names, that a program sends; empty if it is none to be believed.
    public Optional<Person> ofToken(String token) {
        try {
            return Optional.of(provider.person(token, Optional.empty()));
        } catch (LoginException _) {
            return Optional.empty();
        }
    }

    private String random() {
        var bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return ENCODER.encodeToString(bytes);
    }

    private static String challenge(String verifier) {
        try {
            return ENCODER.encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes(verifier)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }
}
