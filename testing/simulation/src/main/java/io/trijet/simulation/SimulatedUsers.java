// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserInfo;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The users of a run with `Fault.USERS`. Remoting clients and operators sign as the super user.
final class SimulatedUsers {
    static final Credentials ADMIN = new Credentials("admin", "the secret of admin");

    /// A user who may access the topics and groups of the version 5 applications.
    static final Credentials WORKER = new Credentials("worker", "the secret of worker");

    /// A user who may access only an unrelated topic.
    static final Credentials GUEST = new Credentials("guest", "the secret of guest");

    private static final String TIME = "20260101T000000Z";

    private SimulatedUsers() {}

    static boolean areEnabled(RunPlan plan) {
        return plan.faults().contains(Fault.USERS);
    }

    static NodeConfig.Settings enforced(NodeConfig.Settings settings, RunPlan plan) {
        if (!areEnabled(plan)) return settings;
        return settings.with(
                new AccessSettings(AccessMode.ENFORCING, UserSecrets.unsealed(), Optional.of(ADMIN), false, 100));
    }

    static UnaryOperator<Frame> signer(Credentials user, RunPlan plan) {
        if (!areEnabled(plan)) return UnaryOperator.identity();
        var signature = new RequestSignature(user.secret());
        return request -> signature.sign(request, user.user());
    }

    static Optional<Credentials> worker(RunPlan plan) {
        return areEnabled(plan) ? Optional.of(WORKER) : Optional.empty();
    }

    /// Returns the requests that create `WORKER` and `GUEST` with their ACLs.
    static List<SimulatedClient.RequestSpec> creation() {
        return Stream.concat(creation(WORKER, "Topic:v5-*", "Group:v5-*"), creation(GUEST, "Topic:other"))
                .toList();
    }

    private static Stream<SimulatedClient.RequestSpec> creation(Credentials user, String... resources) {
        var info = new UserInfo(user.user(), Optional.of(user.secret()), Optional.empty(), Optional.empty());
        var entries = Stream.of(resources)
                .map(resource -> AclInfo.entry(resource, List.of("Pub", "Sub"), List.of(), "Allow"))
                .toList();
        var acl = new AclInfo(new Acl(user.user(), entries, List.of()));
        return Stream.of(
                new SimulatedClient.RequestSpec(
                        RequestCode.AUTH_CREATE_USER,
                        Fields.of("username", user.user()),
                        info.encode(),
                        GrpcClient.TIMEOUT_NANOS),
                new SimulatedClient.RequestSpec(
                        RequestCode.AUTH_CREATE_ACL,
                        Fields.of("subject", AclInfo.subjectOf(user.user())),
                        acl.encode(),
                        GrpcClient.TIMEOUT_NANOS));
    }

    /// Returns the gRPC headers for a version 5 client's calls.
    static Map<String, String> headers(String clientId, String language, Optional<Credentials> user) {
        var authorization =
                user.map(known -> "MQv2-HMAC-SHA1 Credential=" + known.user() + ", Signature=" + signature(known));
        return Map.of(
                "x-mq-client-id",
                clientId,
                "x-mq-language",
                language,
                "x-mq-date-time",
                TIME,
                "authorization",
                authorization.orElse(""));
    }

    private static String signature(Credentials user) {
        try {
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(user.secret().getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
            return HexFormat.of().formatHex(mac.doFinal(TIME.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has HmacSHA1", e);
        }
    }
}
