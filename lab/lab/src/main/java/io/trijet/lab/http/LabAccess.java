// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.trijet.http.AccessRule;
import io.trijet.http.AccessRule.Rejection;
import io.trijet.http.AccessToken;
import io.trijet.http.RequestSource;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import java.util.Optional;
import java.util.Set;

/// Authenticates and authorizes requests to the lab.
///
/// GET requests have side effects here, so a page on another site could do harm with just an image tag. Cross-site
/// requests are therefore rejected. A link on another site may still open the dashboard, which changes nothing by
/// itself.
///
/// Local programs and pages need no credentials, unless a token is configured or they come through a proxy. All other
/// callers present the token or log in as users of the lab's cluster, who need `Get` on the cluster to read and
/// `Update` to make changes.
public final class LabAccess {
    private static final Rejection HIDDEN_PAGE = new Rejection(
            403,
            "Unknown origin",
            "the browser did not identify the page that sent this request; it may be on another site",
            "use the dashboard or curl, or open the lab at localhost");

    private final AccessRule rule;
    private final boolean hasToken;
    private final Users users;

    /// Authorizes the cluster's users. Called on the request's thread.
    public interface Users {
        /// Returns the reason why the user may not perform the action; empty if it is allowed.
        Optional<String> rejection(Credentials given, Action action);
    }

    public LabAccess(ListenAddress entrance, Users users) {
        hasToken = entrance.token().isPresent();
        rule = new AccessRule(
                Set.of(entrance.host()),
                hasToken || !entrance.isLoopback(),
                entrance.token().map(AccessToken::new));
        this.users = users;
    }

    /// A request to authorize. `isLocal` is true if it came from this machine. `authorization` is its
    /// `Authorization` header, or empty.
    public record Call(boolean isLocal, RequestSource source, String path, boolean isChange, String authorization) {
        private boolean opensDashboard() {
            return source.isNavigation() && (path.equals("/") || path.startsWith("/assets/"));
        }
    }

    public Optional<Rejection> rejection(Call call) {
        var foreign = rule.rejectPage(call.source()).filter(_ -> !call.opensDashboard());
        if (foreign.isPresent()) return foreign;
        if (call.isChange() && call.source().isPageUnknown()) return Optional.of(HIDDEN_PAGE);
        if (rule.hasToken(call.authorization())) return Optional.empty();
        if (rule.trustsAddress(call.source(), call.isLocal() && !hasToken)) return rule.rejectHost(call.source());
        var given = Credentials.ofBasic(call.authorization());
        if (given.isEmpty()) return Optional.of(unknown());
        return users.rejection(given.get(), call.isChange() ? Action.UPDATE : Action.GET)
                .map(why -> denied(why, call.isChange()));
    }

    /// Returns the rejection for a user without permission: 401 for a read, which prompts for another login, and
    /// 403 for a change.
    private static Rejection denied(String why, boolean isChange) {
        return new Rejection(
                isChange ? 403 : 401,
                "Denied",
                why,
                "./trijet user and ./trijet acl show and change users' permissions");
    }

    private Rejection unknown() {
        if (!hasToken)
            return new Rejection(
                    401,
                    "Login needed",
                    "this lab requires a login as a user of its cluster",
                    "curl -u USER, or log in here");
        return new Rejection(
                401,
                "Token needed",
                "this lab requires a token",
                "curl -u :TOKEN, or ./trijet COMMAND --token-file FILE, with the token from the lab's token file");
    }
}
