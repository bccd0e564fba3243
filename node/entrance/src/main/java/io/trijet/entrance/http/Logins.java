// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.SetCookie;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.config.LoginSettings;
import io.trijet.entrance.login.LoginException;
import io.trijet.entrance.login.LoginFlow;
import io.trijet.entrance.login.LoginLog;
import io.trijet.entrance.login.Person;
import io.trijet.environment.Meter;
import io.trijet.http.AccessRule;
import io.trijet.http.RequestSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Login through the provider at `oidc-issuer`, if one is set: identifies the sender of a request, redirects browsers
/// to the provider and back, and handles logout.
final class Logins {
    static final String PAGE = "/login";

    /// The paths that need no login. They include the logout, so that a person without any role can log out.
    private static final Set<String> OPEN = Set.of(PAGE, LoginFlow.CALLBACK, "/logout");
    private static final String PENDING_LOGIN = "trijet-login";
    private static final String SESSION = "trijet-session";
    /// The value of the session cookie after a logout. Without this marker, the console would redirect the browser
    /// to the provider, whose own session would log the same person in again.
    private static final String LOGGED_OUT = "logged-out";
    private static final Duration LOGGED_OUT_AGE = Duration.ofDays(30);
    private static final String BEARER = "Bearer ";

    private final Optional<LoginFlow> flow;
    private final AccessRule rule;
    private final LoginLog log;

    /// Sets up the login. `roles` supplies the names of the cluster's roles.
    Logins(Optional<LoginSettings> settings, AccessRule rule, Supplier<Collection<String>> roles, Meter meter) {
        this.rule = rule;
        flow = settings.map(known -> new LoginFlow(known, InstantSource.system(), roles));
        log = new LoginLog(InstantSource.system(), meter);
    }

    void routes(HttpRouting.Builder routing) {
        routing.post("/logout", this::logOut);
    }

    boolean isConfigured() {
        return flow.isPresent();
    }

    /// Returns whether the path belongs to the login flow, and therefore needs no authentication.
    boolean isOpen(String path) {
        return isConfigured() && OPEN.contains(path);
    }

    /// Returns the person identified by the request's bearer token or, without one, by its session cookie. Throws a
    /// `Problem` with the reason if the token is rejected.
    Optional<Person> person(ServerRequest request) {
        if (flow.isEmpty()) return Optional.empty();
        var authorization = HttpAccess.authorization(request);
        return authorization.startsWith(BEARER)
                ? bearer(request, authorization.substring(BEARER.length()).strip())
                : session(request);
    }

    /// Returns the person identified by the browser's session cookie. Only such a person can log out.
    Optional<Person> session(ServerRequest request) {
        return flow.flatMap(known -> cookie(request, SESSION).flatMap(known::ofCookie));
    }

    private Optional<Person> bearer(ServerRequest request, String token) {
        try {
            var person = requiredFlow().ofToken(token);
            if (person.isPresent() && person.get().roles().isEmpty())
                log.tokenWithoutRoles(person.get(), remote(request));
            return person;
        } catch (LoginException e) {
            log.tokenRejected(e, remote(request));
            throw new Problem(
                    401,
                    "Token rejected",
                    String.valueOf(e.getMessage()),
                    "send a current token of oidc-issuer whose audience (aud) includes oidc-client-id");
        }
    }

    /// Redirects the browser to the provider. After the login, the browser returns to the console view `view`.
    void begin(ServerRequest request, ServerResponse response, String view) {
        boolean hasLoggedOut = cookie(request, SESSION).equals(Optional.of(LOGGED_OUT));
        try {
            var step = requiredFlow().begin(origin(request), view, hasLoggedOut);
            response.headers().addCookie(cookie(request, PENDING_LOGIN, step.cookie(), LoginFlow.LOGIN_TIMEOUT));
            redirect(response, step.location());
        } catch (LoginException e) {
            throw failed(request, e);
        }
    }

    /// Completes the login when the provider redirects the browser back.
    void finish(ServerRequest request, ServerResponse response) {
        var known = requiredFlow();
        var query = request.query();
        try {
            var error = query.first("error").asOptional();
            if (error.isPresent())
                throw LoginFlow.rejection(
                        error.get(), query.first("error_description").orElse(""));
            var finished = known.finish(
                    origin(request),
                    cookie(request, PENDING_LOGIN).orElse(""),
                    query.first("state").orElse(""),
                    query.first("code").orElse(""));
            log.loggedIn(finished.person(), remote(request));
            response.headers().addCookie(cookie(request, SESSION, finished.cookie(), LoginFlow.SESSION));
            redirect(response, "/console" + finished.view());
        } catch (LoginException e) {
            throw failed(request, e);
        }
    }

    /// Ends the browser's session. Rejects cross-site requests, as the routes that make changes do.
    private void logOut(ServerRequest request, ServerResponse response) {
        if (flow.isEmpty()) throw noProvider();
        if (!HttpAccess.isJson(request.headers().first(HeaderNames.CONTENT_TYPE).orElse("")))
            throw new Problem(415, "JSON only", "this route needs Content-Type: application/json", "add the header");
        HttpAccess.reject(rule.rejectPage(RequestSource.of(request)));
        session(request).ifPresent(person -> log.loggedOut(person, remote(request)));
        response.headers().addCookie(cookie(request, SESSION, LOGGED_OUT, LOGGED_OUT_AGE));
        response.status(204).header(HeaderNames.CACHE_CONTROL, "no-store").send();
    }

    private LoginFlow requiredFlow() {
        return flow.orElseThrow(Logins::noProvider);
    }

    private static Problem noProvider() {
        return new Problem(404, "No log-in", "oidc-issuer is not set", "log in at " + PAGE);
    }

    private Problem failed(ServerRequest request, LoginException e) {
        log.loginFailed(e, remote(request));
        return new Problem(
                401,
                "Not logged in",
                String.valueOf(e.getMessage()),
                "open " + PAGE + " to start again, or " + PAGE + "?user=true to log in as a user of the cluster");
    }

    private static void redirect(ServerResponse response, String location) {
        response.status(303)
                .header(HeaderNames.LOCATION, location)
                .header(HeaderNames.CACHE_CONTROL, "no-store")
                .send();
    }

    private static Optional<String> cookie(ServerRequest request, String name) {
        return request.headers().cookies().first(name).asOptional();
    }

    /// Creates a `SameSite=Lax` cookie, which a browser sends when it navigates back from the provider, but not
    /// with requests made by pages of other sites.
    private SetCookie cookie(ServerRequest request, String name, String value, Duration age) {
        return SetCookie.builder(name, value)
                .path("/")
                .httpOnly(true)
                .secure(origin(request).startsWith("https://"))
                .sameSite(SetCookie.SameSite.LAX)
                .maxAge(age)
                .build();
    }

    /// Returns this server's origin as the browser sees it.
    private String origin(ServerRequest request) {
        return rule.publicOrigin(RequestSource.of(request))
                .orElseGet(() -> (request.isSecure() ? "https://" : "http://") + request.authority());
    }

    private static String remote(ServerRequest request) {
        return request.remotePeer().host();
    }
}
