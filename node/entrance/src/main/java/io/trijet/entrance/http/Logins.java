// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.SetCookie;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.entrance.login.LoginException;
import io.trijet.entrance.login.LoginFlow;
import io.trijet.entrance.login.LoginFlow.Step;
import io.trijet.entrance.login.Person;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// People who logged in at the provider of `oidc-issuer`, if there is one: who sent a request, and the way of
/// browsers to the provider and back.
final class Logins {
    static final String PAGE = "/login";

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final String BEGUN = "trijet-login";
    private static final String SESSION = "trijet-session";
    private static final String BEARER = "Bearer ";

    private final Optional<LoginFlow> flow;
    /// Whether the cluster has such a role.
    private final Predicate<String> isRole;

    Logins(Optional<LoginFlow> flow, Predicate<String> isRole) {
        this.flow = flow;
        this.isRole = isRole;
    }

    boolean isPossible() {
        return flow.isPresent();
    }

    /// Pages that nobody can be logged in for yet.
    boolean isOpen(String path) {
        return isPossible() && (path.equals(PAGE) || path.equals(LoginFlow.CALLBACK));
    }

    /// By the session of a browser, or the provider's token that a program sends.
    Optional<Person> person(ServerRequest request) {
        if (flow.isEmpty()) return Optional.empty();
        var authorization = request.headers().first(HeaderNames.AUTHORIZATION).orElse("");
        return authorization.startsWith(BEARER)
                ? flow.get().ofToken(authorization.substring(BEARER.length()).strip())
                : cookie(request, SESSION).flatMap(flow.get()::ofCookie);
    }

    private static Optional<String> cookie(ServerRequest request, String name) {
        return request.headers().cookies().first(name).asOptional();
    }

    /// Sends the browser to the provider. It comes back to this place of the console.
    void begin(ServerRequest request, ServerResponse response, String view) {
        try {
            var step = flow.orElseThrow().begin(origin(request), view);
            go(request, response, step.location(), cookie(BEGUN, step.cookie(), LoginFlow.PATIENCE));
        } catch (LoginException e) {
            throw refused(e);
        }
    }

    /// The browser is back from the provider.
    void finish(ServerRequest request, ServerResponse response) {
        var query = request.query();
        try {
            if (flow.isEmpty()) throw new Problem(404, "No log-in", "oidc-issuer is not set", "log in at " + PAGE);
            var error = query.first("error").asOptional();
            if (error.isPresent())
                throw new Problem(401, "Not logged in", "the provider says: " + error.get(), retry());
            Step step = flow.get()
                    .finish(
                            origin(request),
                            cookie(request, BEGUN).orElse(""),
                            query.first("state").orElse(""),
                            query.first("code").orElse(""),
                            isRole);
            go(request, response, "/console" + step.location(), cookie(SESSION, step.cookie(), LoginFlow.SESSION));
        } catch (LoginException e) {
            throw refused(e);
        }
    }

    private static Problem refused(LoginException e) {
        LOG.warn("log-in failed reason=\"{}\"", e.getMessage());
        return new Problem(401, "Not logged in", String.valueOf(e.getMessage()), retry());
    }

    private static String retry() {
        return "load " + PAGE + " to begin anew, or " + PAGE + "?user=true to log in as a user of the cluster";
    }

    private static void go(ServerRequest request, ServerResponse response, String location, SetCookie.Builder cookie) {
        response.headers().addCookie(cookie.secure(request.isSecure()).build());
        response.status(303)
                .header(HeaderNames.LOCATION, location)
                .header(HeaderNames.CACHE_CONTROL, "no-store")
                .send();
    }

    /// Sent with links from the provider, but not with what other sites' pages ask for.
    private static SetCookie.Builder cookie(String name, String value, Duration age) {
        return SetCookie.builder(name, value)
                .path("/")
                .httpOnly(true)
                .sameSite(SetCookie.SameSite.LAX)
                .maxAge(age);
    }

    private static String origin(ServerRequest request) {
        return (request.isSecure() ? "https://" : "http://") + request.authority();
    }
}
