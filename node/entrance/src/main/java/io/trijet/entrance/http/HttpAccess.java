// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.trijet.entrance.login.Person;
import io.trijet.http.AccessRule;
import io.trijet.http.Callers;
import io.trijet.http.RequestSource;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Decides who may use the control API: anybody, processes on this machine, holders of the node's token, users of the
/// cluster with HTTP basic authentication, or people logged in through an identity provider (`Logins`).
///
/// A process on this machine is trusted, unless it is a proxy or `http-trust-local` is off. Other callers need the
/// token, or a user with `Update` on the cluster, to make changes or read messages. With `authentication = enforcing`,
/// everything except the public pages needs a user with `Get` on the cluster.
final class HttpAccess {
    /// Policy for pages that need no user even if others do. `openPages` are first parts of paths.
    record Policy(boolean isEnforcing, Set<String> openPages, boolean trustsLocalCallers) {
        Policy {
            openPages = Set.copyOf(openPages);
        }

        boolean isOpen(String path) {
            if (!isEnforcing || path.equals("/")) return true;
            int end = path.indexOf('/', 1);
            return openPages.contains(path.substring(1, end < 0 ? path.length() : end));
        }
    }

    /// Open to every user who is known. Each of these routes checks the rights on the consumer group that it is about.
    private static final Set<String> FOR_TEAMS = Set.of(
            "/console",
            "/login",
            "/v1/console/access",
            "/v1/console/consumer",
            "/v1/console/dead-letters",
            "/v1/console/send-again",
            "/v1/console/body",
            "/v1/console/reset-preview",
            "/v1/console/reset",
            "/v1/console/pause");

    private final AccessRule rule;
    /// Named in the error that a rejected caller gets.
    private final Path tokenFile;
    private final Callers callers;
    private final Policy policy;
    private final NodeQueries node;
    private final Logins logins;

    HttpAccess(AccessRule rule, Path tokenFile, Callers callers, Policy policy, NodeQueries node, Logins logins) {
        this.rule = rule;
        this.tokenFile = tokenFile;
        this.callers = callers;
        this.policy = policy;
        this.node = node;
        this.logins = logins;
    }

    /// Throws a `Problem` for a caller who may not read the page.
    void checkReading(ServerRequest request) {
        reject(rule.rejectHost(RequestSource.of(request)));
        var path = request.path().path();
        if (policy.isOpen(path) || logins.isOpen(path)) return;
        boolean isForTeams = FOR_TEAMS.contains(path) || path.startsWith("/console/assets/");
        checkTrusted(request, isForTeams ? OperatorAccess.KNOWN : OperatorAccess.toCluster(Action.GET));
    }

    /// Throws a `Problem` for a caller who may not look at the consumer group.
    void checkReading(ServerRequest request, String group) {
        if (!policy.isOpen(request.path().path()))
            checkTrusted(request, OperatorAccess.toGroup(Action.GET, group, Action.GET, Action.SUB, Action.UPDATE));
    }

    /// Throws a `Problem` for a caller who is not known, whatever the mode.
    void checkKnown(ServerRequest request) {
        checkTrusted(request, OperatorAccess.KNOWN);
    }

    /// Throws a `Problem` for a caller who may not read messages.
    void checkMessages(ServerRequest request) {
        checkTrusted(request, OperatorAccess.toCluster(Action.UPDATE));
    }

    /// Throws a `Problem` for a caller who may not read and redrive the group's dead letters. Who may consume as the
    /// group could read them as retries, too.
    void checkDeadLetters(ServerRequest request, String group) {
        checkTrusted(request, OperatorAccess.toGroup(Action.UPDATE, group, Action.SUB));
    }

    /// Throws a `Problem` for a caller who may not change the group, or move it in these topics.
    void checkGroupChange(ServerRequest request, String group, Collection<String> topics) {
        checkTrusted(
                request,
                OperatorAccess.toGroup(Action.UPDATE, group, Action.UPDATE).andTopics(topics, Action.UPDATE));
    }

    /// Throws a `Problem` for a caller who may change nothing, or does not ask as programs do.
    void checkChange(ServerRequest request) {
        checkForm(request);
        checkMessages(request);
    }

    /// Throws a `Problem` for a caller who does not ask as programs do.
    void checkForm(ServerRequest request) {
        var source = RequestSource.of(request);
        reject(rule.rejectHost(source));
        if (!isJson(request.headers().first(HeaderNames.CONTENT_TYPE).orElse("")))
            throw new Problem(
                    415,
                    "JSON only",
                    "a change needs Content-Type: application/json",
                    "add the header and a JSON body");
        reject(rule.rejectPage(source));
    }

    private void checkTrusted(ServerRequest request, OperatorAccess needed) {
        if (!isTrusted(request)) requireUser(request, needed);
    }

    /// The name of a caller who was let in, for events and the audit. A name that was not proven is not used.
    String callerOf(ServerRequest request) {
        var authorization = authorization(request);
        if (rule.hasToken(authorization)) return "the node's token";
        var host = request.remotePeer().host();
        return Credentials.ofBasic(authorization)
                .filter(given -> node.rejection(
                                given, OperatorAccess.KNOWN, request.path().path(), host)
                        .isEmpty())
                .map(Credentials::user)
                .or(() -> personOf(request).map(person -> "person:" + person.name()))
                .orElse("a local caller");
    }

    /// Who has logged in at the provider, if anybody has.
    private Optional<Person> personOf(ServerRequest request) {
        try {
            return logins.person(request);
        } catch (Problem _) {
            return Optional.empty();
        }
    }

    private boolean isTrusted(ServerRequest request) {
        boolean isTrustedByPlace =
                policy.trustsLocalCallers && rule.trustsPlace(RequestSource.of(request), callers.isLocal(request));
        return isTrustedByPlace || rule.hasToken(authorization(request));
    }

    /// Throws a `Problem` for a caller who is let in, but for less than everything.
    void checkSuper(ServerRequest request, Predicate<String> isSuper) {
        if (rule.hasToken(authorization(request))) return;
        var given = Credentials.ofBasic(authorization(request));
        boolean isOther = given.isPresent() ? !isSuper.test(given.get().user()) : !isTrusted(request);
        if (isOther) throw Problem.denied("Settings can only be changed by super user");
    }

    /// Throws a `Problem` unless the request has a user of the cluster who may do this to it, wherever it comes from.
    void requireUser(ServerRequest request, OperatorAccess needed) {
        var given = Credentials.ofBasic(authorization(request));
        var what = request.prologue().method().text() + " " + request.path().path();
        var host = request.remotePeer().host();
        var why = given.isPresent()
                ? node.rejection(given.get(), needed, what, host)
                : node.rejection(
                        logins.person(request).orElseThrow(() -> Problem.wantsToken(tokenFile)), needed, what, host);
        if (why.isPresent()) throw Problem.denied(why.get());
    }

    /// A page of another site cannot send this type without asking the server first.
    static boolean isJson(String contentType) {
        return contentType.split(";", 2)[0].strip().equalsIgnoreCase("application/json");
    }

    /// The header `Authorization`; empty if there is none.
    static String authorization(ServerRequest request) {
        return request.headers().first(HeaderNames.AUTHORIZATION).orElse("");
    }

    static void reject(Optional<AccessRule.Rejection> rejection) {
        if (rejection.isEmpty()) return;
        var found = rejection.get();
        throw new Problem(found.status(), found.title(), found.why(), found.hint());
    }
}
