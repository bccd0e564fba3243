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
import io.trijet.protocol.FrameCodec;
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
/// already been admitted. Decides by the users and policies that are safe, which are the same on all members.
public final class AccessControl implements MessageAccess {
    /// A field of ours in answers.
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

    /// The users and policies by which requests are judged now.
    public AccessTable table() {
        return catalog.shown().access();
    }

    /// Which secrets were used at this node, of users that have two.
    public RotatedSecrets rotated() {
        return rotated;
    }

    /// Why nobody can be judged yet, and so nobody is let in; empty once clients are. A new cluster has its first
    /// user about a second after its first leader.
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

    /// A node that was away would let users in who were revoked meanwhile. Before an upgrade is finished there are
    /// none, but a node on a new disk learns the feature level only from the log.
    private boolean knowsUsers() {
        boolean isAwaited = settings.mode() != AccessMode.DISABLED
                && (level.rejection("users").isEmpty() || !catalog.showsAnyRecord());
        return catalog.isKnown() && (catalog.isCurrent() || !isAwaited);
    }

    /// Takes in what a client sends. Empty if it is not served: then it was answered, or the client finds its
    /// connection closed and tries again.
    public Optional<ArrivedRequest> admit(Frame frame, Connection connection) {
        if (settings.mode() == AccessMode.DISABLED && !isGuarded(table(), frame.code()))
            return frames.read(frame, connection);
        var tooEarly = tooEarly();
        if (tooEarly.isPresent()) {
            meter.add(BrokerMetric.REQUESTS_TOO_EARLY, 1);
            connection.close(tooEarly.get());
            return Optional.empty();
        }
        // Only now: the table may have become current on another event loop.
        var users = table();
        var name = frame.fields().get(RequestSignature.ACCESS_KEY);
        var user = name == null ? null : users.user(name);
        var stranger = faultOfSender(name, user, on(frame));
        // What a stranger sends is not even read.
        if (stranger.isPresent() && isTurnedAway(stranger.get(), frame, connection)) return Optional.empty();
        var request = frames.read(frame, connection);
        if (request.isEmpty() || stranger.isPresent() || user == null) return request;
        var why = rejection(users, user, request.get(), settings.isAudited());
        return why.isPresent() && isTurnedAway(why.get(), frame, connection) ? Optional.empty() : request;
    }

    /// False for one that is served although it is denied.
    private boolean isTurnedAway(String why, Frame frame, Connection connection) {
        meter.add(BrokerMetric.REQUESTS_DENIED, 1);
        boolean isServed = settings.mode() == AccessMode.PERMISSIVE && !isGuarded(table(), frame.code());
        log.denied(frame.fields().get(RequestSignature.ACCESS_KEY), frame.code(), connection.remote(), why, isServed);
        if (!isServed && !frame.isOneWay()) connection.push(FrameCodec.encodeResponse(frame, denied(why)));
        return !isServed;
    }

    /// Takes in what a version 5 client asks, by the same rules. Empty if it is not served: then it was answered.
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
                .flatMap(known -> signatures.find(known, each -> each.isOn(proof.orElseThrow())));
        var why = faultOfSender(name, user, each -> key.equals(Optional.of(each)));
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

    /// Why a gRPC call is denied, whatever the mode: nobody signed it, the signature is wrong, or the user lacks a
    /// permission. `call` is its name for the log.
    public Optional<String> rejection(
            Optional<SignedText> proof, List<RequiredAccess> needed, String call, Address remote) {
        var users = table();
        var name = proof.map(SignedText::user).orElse(null);
        var user = name == null ? null : users.user(name);
        var why = faultOfSender(name, user, signature -> signature.isOn(proof.orElseThrow()));
        if (why.isEmpty() && user != null) why = rejection(users, user, needed, remote.host());
        if (why.isEmpty()) return why;
        meter.add(BrokerMetric.REQUESTS_DENIED, 1);
        log.denied(name == null ? "-" : name, call, remote.toString(), why.get());
        return why;
    }

    /// Who signed a request that this node admitted; empty unless it is enforcing.
    public Optional<Signer> signer(ArrivedRequest request) {
        if (!isEnforcing()) return Optional.empty();
        var user = Optional.ofNullable(request.user()).map(table()::user);
        return Optional.of(user.map(known -> signatures.signer(known, request)).orElse(Signer.NOBODY));
    }

    /// Why a further request of this signer would be denied now.
    public Optional<String> rejection(Signer signer, List<RequiredAccess> needed, Address remote) {
        if (!knowsUsers()) return Optional.of(UNKNOWN_USERS);
        var users = table();
        var user = users.user(signer.user());
        if (user != null && signer.isValidFor(user)) return rejection(users, user, needed, remote.host());
        return Optional.of("the credentials of User:" + signer.user() + " were revoked.");
    }

    /// Whether an answer says that the sender may not do it, and not that nobody may.
    public static boolean isDenial(Result result) {
        return result instanceof Response answer
                && answer.code() == ResponseCode.NO_PERMISSION
                && answer.fields().get(DENIED) != null;
    }

    /// Why a request that was admitted by `before`, and waited, is not served now. Of requests without a body.
    public Optional<Response> revoked(AccessTable before, ArrivedRequest request) {
        if (settings.mode() != AccessMode.ENFORCING || table() == before) return Optional.empty();
        return denial(table(), request.asSigned().withBody(Response.NO_BODY), settings.isAudited());
    }

    /// Why a change of users or policies is not made, whatever the mode, and whichever node let it in: one of an
    /// earlier version lets in all that reaches it while it is permissive. For the first shard's leader, whose
    /// log has `users`.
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

    /// Whether this changes users, policies or settings, and there is a super user, so that not everybody may.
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

    /// Why a request that names a message by its place may not have it: it says at most which topic that is of,
    /// and may be wrong. For requests that were admitted, here or where they came from.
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

    /// The consumer groups whose statistics the sender of an admitted request may read.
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

    /// Whether a super user signed this request, whatever the mode.
    public boolean isOfSuperUser(ArrivedRequest request) {
        var name = request.user();
        var user = name == null ? null : table().user(name);
        return user != null
                && user.isSuper()
                && fault(user, on(RequestFrames.write(request))).isEmpty();
    }

    /// Why a user who gives the secret itself, as over HTTP, may not do this.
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

    /// Why a person with these roles, for whom a provider vouches, may not do this. The name is only
    /// for the log: no user of the cluster has one with a colon.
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
        var why = faultOfSender(name, user, on(RequestFrames.write(request)));
        if (why.isEmpty() && user != null) why = rejection(users, user, request, isAudited);
        return why.map(AccessControl::denied);
    }

    private static Predicate<RequestSignature> on(Frame request) {
        return signature -> signature.isOn(request);
    }

    /// Why nobody knows whose the request is.
    private Optional<String> faultOfSender(
            @Nullable String name, @Nullable User user, Predicate<RequestSignature> isRight) {
        if (name == null || name.isBlank())
            return Optional.of("username cannot be null: the request is not signed; give the client an access key");
        return user == null ? Optional.of("User:" + name + " is not found.") : fault(user, isRight);
    }

    /// Why its sender, who is known, may not ask this.
    private Optional<String> rejection(AccessTable users, User user, ArrivedRequest request, boolean isAudited) {
        if (user.isSuper() && !isAudited) return Optional.empty();
        var needed = request.command().needs(request.content(), cluster);
        var why = rejection(users, user, needed, request.remote().host());
        if (why.isEmpty() && isAudited) log.admitted(user, request, needed);
        return why;
    }

    /// Why the request is not this user's.
    private Optional<String> fault(User user, Predicate<RequestSignature> isRight) {
        if (!user.isEnabled()) return Optional.of("User:" + user.name() + " is disabled.");
        if (!signatures.canOpen(user))
            return Optional.of("the secret of User:" + user.name() + " was stored under a different key: start the node"
                    + " with the secret-file used then, or set a new secret");
        return signatures.find(user, isRight).isPresent() ? Optional.empty() : Optional.of("check signature failed.");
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
