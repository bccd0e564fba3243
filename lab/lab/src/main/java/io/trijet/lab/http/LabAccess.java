// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.trijet.http.AccessRule;
import io.trijet.http.AccessRule.Refusal;
import io.trijet.http.AccessToken;
import io.trijet.http.RequestSource;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import java.util.Optional;
import java.util.Set;

/// Decides who may call the lab.
///
/// GET requests change things here, so a page of another site could do harm with a mere image tag: none is obeyed. A
/// link there may still open the dashboard, which changes nothing by itself.
///
/// Programs and pages of this machine get in by themselves, unless there is a token or they come through a proxy. All
/// others give the token, or are users of the lab's cluster, who need `Get` on it to look and `Update` to change
/// something.
public final class LabAccess {
    private static final Refusal HIDDEN_PAGE = new Refusal(
            403,
            "Unknown origin",
            "the browser does not tell which page sent it here: it may be one of another site",
            "use the dashboard or curl, or open the lab at localhost");

    private final AccessRule rule;
    private final boolean hasToken;
    private final Users users;

    /// The cluster's users. Asked on the thread of the request.
    public interface Users {
        /// Why this user may not do this, or empty.
        Optional<String> refusal(Credentials given, Action action);
    }

    public LabAccess(ListenAddress entrance, Users users) {
        hasToken = entrance.token().isPresent();
        rule = new AccessRule(
                Set.of(entrance.host()),
                hasToken || !entrance.isLoopback(),
                entrance.token().map(AccessToken::new));
        this.users = users;
    }

    /// One request. `isLocal`: from this machine; `authorization` is that header, empty where not sent.
    public record Call(boolean isLocal, RequestSource source, String path, boolean isChange, String authorization) {
        private boolean opensDashboard() {
            return source.isNavigation() && (path.equals("/") || path.startsWith("/assets/"));
        }
    }

    public Optional<Refusal> refusal(Call call) {
        var foreign = rule.refusePage(call.source()).filter(_ -> !call.opensDashboard());
        if (foreign.isPresent()) return foreign;
        if (call.isChange() && call.source().isPageUnknown()) return Optional.of(HIDDEN_PAGE);
        if (rule.hasToken(call.authorization())) return Optional.empty();
        if (rule.trustsPlace(call.source(), call.isLocal() && !hasToken)) return rule.refuseHost(call.source());
        var given = Credentials.ofBasic(call.authorization());
        if (given.isEmpty()) return Optional.of(unknown());
        return users.refusal(given.get(), call.isChange() ? Action.UPDATE : Action.GET)
                .map(why -> denied(why, call.isChange()));
    }

    /// Who may not even look is asked for another login, who may only look is told.
    private static Refusal denied(String why, boolean isChange) {
        return new Refusal(
                isChange ? 403 : 401,
                "Denied",
                why,
                "./trijet user and ./trijet acl show and change what users may do");
    }

    private Refusal unknown() {
        if (!hasToken)
            return new Refusal(
                    401, "Login needed", "this lab wants a user of its cluster", "curl -u USER, or log in here");
        return new Refusal(
                401,
                "Token needed",
                "this lab wants a token",
                "curl -u :TOKEN, or ./trijet COMMAND --token-file FILE, with what is in its own file");
    }
}
