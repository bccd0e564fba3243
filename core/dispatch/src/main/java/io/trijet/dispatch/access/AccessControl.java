// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Environment;
import io.trijet.environment.Meter;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.SignedText;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.RequiredAccess.ToResource;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.access.RoleName;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.message.MessageAccess;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Principal;
import io.trijet.shard.request.RequestFrames;
import io.trijet.shard.request.Submission;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.shard.state.User;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The single place that authenticates and authorizes a client's request (RocketMQ: `AuthenticationPipeline`,
/// `AuthorizationPipeline`).
///
/// Thread-safe. Called once, on the node where the request enters the cluster: a forwarded or parked request has
/// already been admitted. Uses the committed users and policies, which are the same on all members.
public final class AccessControl implements MessageAccess {
    /// The Trijet-specific response field that marks an authentication or authorization failure.
    private static final String DENIED = "trijetDenied";

    private static final String UNKNOWN_USERS = "the node has not loaded the cluster's users yet: wait";

    private final AccessSettings settings;
    private final SharedCatalog catalog;
    private final Resource cluster;
    private final RotatedSecrets rotated;
    private final Signatures signatures;
    private final AccessLog log;
    private final Meter meter;
    private final FeatureLevel level;
    private final RequestFrames frames;

    public AccessControl(
            AccessSettings settings,
            String cluster,
            SharedCatalog catalog,
            FeatureLevel level,
            Environment environment) {
        this.settings = settings;
        this.catalog = catalog;
        this.level = level;
        this.cluster = Resource.ofCluster(cluster);
        rotated = new RotatedSecrets(environment.clock());
        signatures = new Signatures(settings.secrets(), rotated);
        log = new AccessLog(environment.clock());
        meter = environment.meter();
        frames = new RequestFrames(environment);
        catalog.listen(() -> signatures.retain(table()));
    }

    /// Returns the users and policies currently in effect.
    public AccessTable table() {
        return catalog.published().access();
    }

    /// Returns the tracker of whether clients sign with their old or their new secret during a rotation.
    public RotatedSecrets rotated() {
        return rotated;
    }

    /// Returns the reason why clients cannot be authenticated yet, or empty once they can. Either this node has not
    /// loaded the users, or a new cluster has not created its first user, which takes about a second after the
    /// first election.
    public Optional<String> tooEarly() {
        if (settings.mode() != AccessMode.ENFORCING) return Optional.empty();
        if (!knowsUsers()) return Optional.of(UNKNOWN_USERS);
        boolean awaitsFirst = settings.firstUser().isPresent()
                && table().users().isEmpty()
                && level.rejection("users").isEmpty();
        return awaitsFirst
                ? Optional.of("the cluster has no user yet: the leader of the first"
                        + " broker name creates one from its first-user-file")
                : Optional.empty();
    }

    /// Returns whether this node's user table is up to date, so that it will not accept users who were revoked
    /// while it was offline.
    ///
    /// No catching up is needed if the cluster's feature level does not support users. A node with an empty log
    /// must always catch up, because it does not know the level.
    private boolean knowsUsers() {
        boolean isAwaited = settings.mode() != AccessMode.DISABLED
                && (level.rejection("users").isEmpty() || !catalog.hasAnyRecord());
        return catalog.isKnown() && (catalog.isCurrent() || !isAwaited);
    }

    /// Authenticates, parses and authorizes a client's frame. Returns empty if it is rejected; the client then
    /// receives an error, or retries after a closed connection or a timeout.
    public Optional<ArrivedRequest> admit(Frame frame, Connection connection) {
        if (settings.mode() == AccessMode.DISABLED && !isGuarded(table(), frame.code()))
            return frames.read(frame, connection);
        var tooEarly = tooEarly();
        if (tooEarly.isPresent()) {
            meter.add(BrokerMetric.REQUESTS_TOO_EARLY, 1);
            connection.close(tooEarly.get());
            return Optional.empty();
        }
        // Read the table after the check, because another event loop may have just brought it up to date.
        var users = table();
        var name = frame.fields().get(RequestSignature.ACCESS_KEY);
        var user = name == null ? null : users.user(name);
        var unauthenticated = authenticationFault(name, user, on(frame));
        // Reject an unauthenticated request before parsing it.
        if (unauthenticated.isPresent() && deny(unauthenticated.get(), frame, connection)) return Optional.empty();
        var request = frames.read(frame, connection);
        if (request.isEmpty() || unauthenticated.isPresent() || user == null) return request;
        var why = rejection(users, user, request.get(), settings.isAudited());
        return why.isPresent() && deny(why.get(), frame, connection) ? Optional.empty() : request;
    }

    /// Logs a denial and rejects the request. Returns false if permissive mode serves the request anyway.
    private boolean deny(String why, Frame frame, Connection connection) {
        meter.add(BrokerMetric.REQUESTS_DENIED, 1);
        boolean isServed = settings.mode() == AccessMode.PERMISSIVE && !isGuarded(table(), frame.code());
        log.denied(frame.fields().get(RequestSignature.ACCESS_KEY), frame.code(), connection.remote(), why, isServed);
        if (!isServed) RequestFrames.fail(frame, connection, denied(why));
        return !isServed;
    }

    /// Authenticates and authorizes a version 5 client's request. Returns empty if it was rejected with an error
    /// response.
    public Optional<ArrivedRequest> admit(ArrivedRequest request) {
        if (settings.mode() == AccessMode.DISABLED) return Optional.of(request);
        var tooEarly = tooEarly();
        if (tooEarly.isPresent()) {
            meter.add(BrokerMetric.REQUESTS_TOO_EARLY, 1);
            request.reject(ResponseCode.SERVICE_NOT_AVAILABLE, tooEarly.get());
            return Optional.empty();
        }
        var users = table();
        var sender = Objects.requireNonNull(request.submission());
        var proof = request.principal().flatMap(Principal::proof);
        var name = request.user();
        var user = name == null ? null : users.user(name);
        var key = Optional.ofNullable(user)
                .flatMap(known -> signatures.find(known, each -> each.matches(proof.orElseThrow())));
        var why = authenticationFault(name, user, each -> key.equals(Optional.of(each)));
        if (why.isEmpty() && user != null) why = rejection(users, user, request, settings.isAudited());
        if (why.isPresent()) {
            meter.add(BrokerMetric.REQUESTS_DENIED, 1);
            log.denied(name, request.command().code(), request.remote(), why.get(), !isEnforcing());
            if (isEnforcing()) {
                request.answer(denied(why.get()));
                return Optional.empty();
            }
        }
        return Optional.of(request.with(new Submission(sender.principal(), key, sender.reply())));
    }

    public boolean isEnforcing() {
        return settings.mode() == AccessMode.ENFORCING;
    }

    /// Returns the reason for denying a gRPC call, regardless of the mode: a missing or invalid signature, or a
    /// missing permission. `call` is its name for the log.
    public Optional<String> rejection(
            Optional<SignedText> proof, List<RequiredAccess> needed, String call, Address remote) {
        var users = table();
        var name = proof.map(SignedText::user).orElse(null);
        var user = name == null ? null : users.user(name);
        var why = authenticationFault(name, user, signature -> signature.matches(proof.orElseThrow()));
        if (why.isEmpty() && user != null) why = rejection(users, user, needed, remote.host());
        if (why.isEmpty()) return why;
        meter.add(BrokerMetric.REQUESTS_DENIED, 1);
        log.denied(name == null ? "-" : name, call, remote.toString(), why.get());
        return why;
    }

    /// Returns the user and secret that signed an accepted request; empty unless authentication is enforced.
    public Optional<Signer> signer(ArrivedRequest request) {
        if (!isEnforcing()) return Optional.empty();
        var user = Optional.ofNullable(request.user()).map(table()::user);
        return Optional.of(user.map(known -> signatures.signer(known, request)).orElse(Signer.NOBODY));
    }

    /// Returns the reason why a new request from this signer would now be denied, or empty if it would be allowed.
    public Optional<String> rejection(Signer signer, List<RequiredAccess> needed, Address remote) {
        if (!knowsUsers()) return Optional.of(UNKNOWN_USERS);
        var users = table();
        var user = users.user(signer.user());
        if (user != null && signer.isValidFor(user)) return rejection(users, user, needed, remote.host());
        return Optional.of("the credentials of User:" + signer.user() + " were revoked.");
    }

    /// Returns whether the result is an authentication or authorization failure. Other `NO_PERMISSION` responses,
    /// which apply to every user, do not count.
    public static boolean isDenial(Result result) {
        return result instanceof Response answer
                && answer.code() == ResponseCode.NO_PERMISSION
                && answer.fields().get(DENIED) != null;
    }

    /// Rechecks the permissions of a request that has waited, and returns the denial, if any. Skipped if the access
    /// table is still the one that authorized it, `before`. Only for requests without a body.
    public Optional<Response> revoked(AccessTable before, ArrivedRequest request) {
        if (settings.mode() != AccessMode.ENFORCING || table() == before) return Optional.empty();
        return denial(table(), request.asSigned().withBody(Response.NO_BODY), settings.isAudited());
    }

    /// Authorizes a change of users, policies or settings in any access mode, and returns the denial, if any. The
    /// first shard's leader repeats this check against the users in its log, because a forwarding node of an
    /// earlier version accepts everything in permissive mode.
    public Optional<Response> rejectionOfChange(AccessTable users, ArrivedRequest request) {
        if (!isGuarded(users, request.command().code())) return Optional.empty();
        var denial = denial(users, request, false);
        denial.ifPresent(why -> {
            meter.add(BrokerMetric.REQUESTS_DENIED, 1);
            denied(request, String.valueOf(why.remark()));
        });
        return denial;
    }

    private void denied(ArrivedRequest request, String why) {
        log.denied(request.user(), request.command().code(), request.remote(), why, false);
    }

    /// Logs that a super user was set from a file in this node's data directory.
    public void recovered(String user) {
        AccessLog.recovered(user);
    }

    /// Returns whether the request must be authorized in every mode: it changes users, policies or settings, and a
    /// super user exists.
    private static boolean isGuarded(AccessTable users, int code) {
        return switch (code) {
            case RequestCode.AUTH_CREATE_USER,
                    RequestCode.AUTH_UPDATE_USER,
                    RequestCode.AUTH_DELETE_USER,
                    RequestCode.AUTH_ROTATE_SECRET,
                    RequestCode.AUTH_FINISH_ROTATION,
                    RequestCode.AUTH_GIVE_ROLES,
                    RequestCode.AUTH_CREATE_ACL,
                    RequestCode.AUTH_UPDATE_ACL,
                    RequestCode.AUTH_DELETE_ACL,
                    RequestCode.CHANGE_SETTINGS,
                    RequestCode.APPLY_GUARDED_EDITS,
                    RequestCode.UPDATE_BROKER_CONFIG -> users.hasSuperUser();
            default -> false;
        };
    }

    /// Authorizes a lookup by offset against the message's actual topic, and returns the denial, if any. This is
    /// needed because the topic named in the request may be missing or false. The request must already be
    /// authenticated, by this node or the forwarding one.
    @Override
    public Optional<Response> rejection(Request.OfMessage request, ArrivedRequest by, String topic) {
        var name = settings.mode() == AccessMode.ENFORCING ? by.user() : null;
        var user = name == null ? null : table().user(name);
        if (user == null || user.isSuper()) return Optional.empty();
        var why = rejection(
                table(),
                user,
                new ToResource(Resource.ofTopic(topic), request.onTopic()),
                by.remote().host());
        why.ifPresent(reason -> denied(by, reason));
        return why.map(reason -> Response.reject(ResponseCode.NO_PERMISSION, reason));
    }

    /// Returns a filter for the consumer groups whose statistics the sender of an authenticated request may read.
    public Predicate<String> visibleGroups(ArrivedRequest by) {
        var name = isEnforcing() ? by.user() : null;
        if (name == null) return _ -> true;
        var users = table();
        var user = users.user(name);
        if (user == null) return _ -> false;
        var acl = users.effectiveAcl(name);
        var host = by.remote().host();
        Predicate<Resource> mayGet =
                resource -> rejection(name, acl, new ToResource(resource, EnumSet.of(Action.GET)), host)
                        .isEmpty();
        return user.isSuper() || mayGet.test(cluster) ? _ -> true : group -> mayGet.test(Resource.ofGroup(group));
    }

    /// Returns whether a super user signed this request, regardless of the mode.
    public boolean isOfSuperUser(ArrivedRequest request) {
        var name = request.user();
        var user = name == null ? null : table().user(name);
        return user != null
                && user.isSuper()
                && fault(user, on(RequestFrames.write(request))).isEmpty();
    }

    /// Authenticates and authorizes a user who presents the secret directly, as over HTTP. Returns the reason for a
    /// denial, or empty.
    public Optional<String> rejection(Credentials given, OperatorAccess needed, String what, String host) {
        var why = rejection(given, needed, host);
        if (why.isPresent()) log.denied(given.user(), what, host, why.get());
        else if (settings.isAudited() && needed.onCluster() != Action.GET) log.admitted(given.user(), what, host);
        return why;
    }

    private Optional<String> rejection(Credentials given, OperatorAccess needed, String host) {
        if (!knowsUsers()) return Optional.of(UNKNOWN_USERS);
        var user = table().user(given.user());
        boolean isKnown = user != null && user.isEnabled() && signatures.isSecretOf(user, given.secret());
        if (user == null || !isKnown) return Optional.of("the user does not exist, or the secret is wrong");
        return user.isSuper()
                ? Optional.empty()
                : rejection("User:" + user.name(), table().effectiveAcl(user.name()), needed, host);
    }

    private Optional<String> rejection(String who, Acl acl, OperatorAccess needed, String host) {
        var why = rejection(who, acl, new ToResource(cluster, EnumSet.of(needed.onCluster())), host);
        if (why.isEmpty() || needed.instead().isEmpty()) return why;
        return needed.instead().get().stream()
                .flatMap(one -> rejection(who, acl, one, host).stream())
                .findFirst();
    }

    /// Authorizes a person with the roles that an identity provider has confirmed. Returns the reason for a denial,
    /// or empty. The person's name is used only for logging, and is never matched against the cluster's users.
    public Optional<String> rejection(
            String person, Collection<String> roles, OperatorAccess needed, String what, String host) {
        var name = "person:" + person;
        var ofRoles =
                roles.stream().map(role -> table().acl(RoleName.asUser(role))).toList();
        var why =
                knowsUsers() ? rejection(name, Acl.none(name).and(ofRoles), needed, host) : Optional.of(UNKNOWN_USERS);
        if (why.isPresent()) log.denied(name, what, host, why.get());
        else if (settings.isAudited() && needed.onCluster() != Action.GET) log.admitted(name, what, host);
        return why;
    }

    private Optional<Response> denial(AccessTable users, ArrivedRequest request, boolean isAudited) {
        var name = request.user();
        var user = name == null ? null : users.user(name);
        var why = authenticationFault(name, user, on(RequestFrames.write(request)));
        if (why.isEmpty() && user != null) why = rejection(users, user, request, isAudited);
        return why.map(AccessControl::denied);
    }

    private static Predicate<RequestSignature> on(Frame request) {
        return signature -> signature.matches(request);
    }

    /// Returns the reason why the sender cannot be authenticated, or empty on success.
    private Optional<String> authenticationFault(
            @Nullable String name, @Nullable User user, Predicate<RequestSignature> verifies) {
        if (name == null || name.isBlank())
            return Optional.of("username cannot be null: the request is not signed; give the client an access key");
        return user == null ? Optional.of("User:" + name + " is not found.") : fault(user, verifies);
    }

    /// Returns the reason why the authenticated user may not send this request, or empty if it is allowed.
    private Optional<String> rejection(AccessTable users, User user, ArrivedRequest request, boolean isAudited) {
        if (user.isSuper() && !isAudited) return Optional.empty();
        var needed = request.command().needs(request.content(), cluster);
        var why = rejection(users, user, needed, request.remote().host());
        if (why.isEmpty() && isAudited) log.admitted(user, request, needed, cluster);
        return why;
    }

    /// Returns the reason why the request cannot be authenticated as this user, or empty on success.
    private Optional<String> fault(User user, Predicate<RequestSignature> verifies) {
        if (!user.isEnabled()) return Optional.of("User:" + user.name() + " is disabled.");
        if (!signatures.canOpen(user))
            return Optional.of("the secret of User:" + user.name() + " was stored under a different key: start the node"
                    + " with the secret-file used then, or set a new secret");
        return signatures.find(user, verifies).isPresent() ? Optional.empty() : Optional.of("check signature failed.");
    }

    private static Optional<String> rejection(AccessTable users, User user, List<RequiredAccess> needed, String host) {
        if (user.isSuper()) return Optional.empty();
        return needed.stream()
                .flatMap(one -> rejection(users, user, one, host).stream())
                .findFirst();
    }

    private static Optional<String> rejection(AccessTable users, User user, RequiredAccess needed, String host) {
        return switch (needed) {
            case RequiredAccess.ToUser(var name, var isMadeSuper) -> {
                var other = users.user(name);
                boolean isAboutSuper = isMadeSuper || (other != null && other.isSuper());
                yield isAboutSuper ? Optional.of("The super user can only be changed by super user") : Optional.empty();
            }
            case RequiredAccess.ToSettings _ -> Optional.of("Settings can only be changed by super user");
            case ToResource resource ->
                rejection("User:" + user.name(), users.effectiveAcl(user.name()), resource, host);
        };
    }

    private static Optional<String> rejection(String who, Acl acl, ToResource needed, String host) {
        var entry = acl.decisive(needed.resource(), needed.anyOf(), host);
        if (entry.isPresent() && entry.get().isAllowed()) return Optional.empty();
        return Optional.of(who + " has no permission to access " + needed.resource() + " from " + host + ", "
                + (entry.isPresent() ? "the decision is deny." : "no matched policies."));
    }

    private static Response denied(String remark) {
        return new Response(ResponseCode.NO_PERMISSION, remark, Fields.of(DENIED, "true"), Response.NO_BODY);
    }
}
