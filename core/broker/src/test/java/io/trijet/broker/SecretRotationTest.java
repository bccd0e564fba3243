// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.cluster.config.UserSecrets;
import io.trijet.dispatch.access.Denial;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SignedText;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.OperatorAccess;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/// A user's secret is replaced while its clients send, on three nodes.
final class SecretRotationTest {
    private static final Credentials ADMIN = new Credentials("admin", "first-secret");
    private static final Credentials FORMER = new Credentials("team", "former-secret");
    private static final Credentials NEW = new Credentials("team", "new-secret");
    private static final Duration OVERLAP = Duration.ofMinutes(5);

    private final TestCluster cluster = start(FeatureLevel.NEWEST);

    private static TestCluster start(int level) {
        var access = new AccessSettings(
                AccessMode.ENFORCING, UserSecrets.sealedWith(new byte[32]), Optional.of(ADMIN), false, 10);
        var cluster = new TestCluster(ReplicationMode.RAFT, 3, settings -> settings.with(access));
        try {
            for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), level);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.start();
        cluster.until(() -> cluster.nodes.stream()
                .allMatch(node -> client(cluster, node, ADMIN).mayListUsers()));
        var admin = client(cluster, cluster.node(0), ADMIN);
        assertDone(admin.ask(RequestCode.AUTH_CREATE_USER, Fields.of("username", "team"), info(FORMER)));
        var all = AclInfo.entry("*", List.of("All"), List.of(), "Allow");
        assertDone(admin.ask(
                RequestCode.AUTH_CREATE_ACL,
                Fields.of("subject", "User:team"),
                new AclInfo(new Acl("team", List.of(all), List.of())).encode()));
        return cluster;
    }

    private static TestClient client(TestCluster cluster, TestCluster.Node node, Credentials user) {
        var client = new TestClient(cluster, node);
        client.user = user;
        return client;
    }

    private TestClient client(int node, Credentials user) {
        return client(cluster, cluster.node(node), user);
    }

    private static MemorySegment info(Credentials user) {
        return new UserInfo(user.user(), Optional.of(user.secret()), Optional.empty(), Optional.empty()).encode();
    }

    private static void assertDone(Frame answer) {
        assertThat(answer.remark()).isNullOrEmpty();
        assertThat(answer.code()).isZero();
    }

    private static Fields overlap(Duration duration) {
        return Fields.builder()
                .add("username", "team")
                .add("overlapMillis", duration.toMillis())
                .build();
    }

    private Frame rotate(Credentials user) {
        return client(0, ADMIN).ask(RequestCode.AUTH_ROTATE_SECRET, overlap(OVERLAP), info(user));
    }

    private Frame finish() {
        return client(0, ADMIN).ask(RequestCode.AUTH_FINISH_ROTATION, Fields.of("username", "team"));
    }

    private void assertServed(Credentials user) {
        for (int node = 0; node < 3; node++)
            assertThat(client(node, user).sendMessage("orders", "m").code())
                    .as("node %s", node)
                    .isZero();
    }

    private void assertRejected(Credentials user) {
        for (int node = 0; node < 3; node++)
            assertThat(client(node, user).sendMessage("orders", "m").remark()).contains("check signature failed");
    }

    private UserAccount account() {
        var body = client(1, ADMIN)
                .ask(RequestCode.AUTH_GET_USER, Fields.of("username", "team"))
                .body();
        return UserAccount.fromJson(Json.read(body));
    }

    /// Clients of all nodes send every 5 ms, change to the new secret one by one, and the former one ends.
    @Test
    void a_client_that_sends_without_pause_notices_nothing_of_a_rotation() {
        var senders = List.of(client(0, FORMER), client(1, FORMER), client(2, FORMER));
        var sent = new HashMap<TestClient, Integer>();
        var admin = client(0, ADMIN);
        int rotation = 0;
        for (int millis = 0; millis < 600; millis += 5) {
            if (millis == 100) rotation = admin.send(RequestCode.AUTH_ROTATE_SECRET, overlap(OVERLAP), info(NEW), 0);
            if (millis >= 200 && millis % 100 == 0 && millis < 500) senders.get(millis / 100 - 2).user = NEW;
            if (millis == 500) admin.send(RequestCode.AUTH_FINISH_ROTATION, Fields.of("username", "team"));
            for (var sender : senders) {
                sender.sendMessage("orders", 0, "m", MessageProperties.NONE);
                sent.merge(sender, 1, Integer::sum);
            }
            cluster.pass(Duration.ofMillis(5));
            if (millis == 195) assertThat(admin.isAnswered(rotation)).isTrue();
        }
        for (var sender : senders)
            for (int number = 1; number <= sent.getOrDefault(sender, 0); number++)
                assertThat(sender.await(number).code())
                        .as("%s: %s", number, sender.answer(number).remark())
                        .isZero();
        assertRejected(FORMER);
    }

    @Test
    void the_former_secret_expires_on_time_despite_a_restart_of_all_nodes() {
        assertDone(rotate(NEW));
        assertServed(FORMER);
        assertServed(NEW);
        cluster.pass(Duration.ofSeconds(12));
        cluster.nodes.forEach(TestCluster.Node::cutPower);
        cluster.start();
        assertServed(FORMER);
        cluster.pass(OVERLAP);
        assertRejected(FORMER);
        assertServed(NEW);
        assertThat(account().rotation()).isEmpty();
    }

    @Test
    void the_last_use_of_each_secret_is_tracked_across_nodes() {
        assertDone(rotate(NEW));
        cluster.pass(Duration.ofSeconds(2));
        var before = account().rotation().orElseThrow();
        assertThat(before.use().newMillis()).isZero();
        assertThat(before.use().formerMillis()).isZero();

        assertThat(client(2, FORMER).sendMessage("orders", "m").code()).isZero();
        cluster.pass(Duration.ofSeconds(2));
        long first = account().rotation().orElseThrow().use().formerMillis();
        assertThat(first).isPositive();

        cluster.pass(Duration.ofSeconds(90));
        assertThat(client(0, NEW).sendMessage("orders", "m").code()).isZero();
        assertThat(client(1, FORMER).sendMessage("orders", "m").code()).isZero();
        cluster.pass(Duration.ofSeconds(2));
        var used = account().rotation().orElseThrow().use();
        assertThat(used.formerMillis()).isGreaterThanOrEqualTo(first + 90_000);
        assertThat(used.newMillis()).isGreaterThanOrEqualTo(first + 90_000);
    }

    @Test
    void a_repeated_rotation_is_idempotent_and_a_third_secret_is_rejected_until_it_is_finished() {
        assertDone(rotate(NEW));
        assertDone(rotate(NEW));
        var third = new Credentials("team", "third-secret");
        assertThat(rotate(third).remark()).contains("trijet user rotate team --finish");
        assertServed(FORMER);
        assertDone(finish());
        assertDone(finish());
        assertRejected(FORMER);
        assertDone(rotate(third));
        assertServed(NEW);
        assertServed(third);
    }

    /// As `mqadmin updateUser` does.
    @Test
    void setting_a_password_ends_the_rotation_and_rejects_the_former_secret() {
        assertDone(rotate(NEW));
        var disabled = new UserInfo("team", Optional.empty(), Optional.empty(), Optional.of(true));
        var admin = client(0, ADMIN);
        assertDone(admin.ask(RequestCode.AUTH_UPDATE_USER, Fields.of("username", "team"), disabled.encode()));
        assertServed(FORMER);
        assertDone(admin.ask(RequestCode.AUTH_UPDATE_USER, Fields.of("username", "team"), info(NEW)));
        assertRejected(FORMER);
        assertServed(NEW);
    }

    /// Over HTTP the secret itself is given, and clients of version 5 sign the time of the call.
    @Test
    void both_secrets_count_over_http_and_for_signed_texts() throws Exception {
        assertDone(rotate(NEW));
        var broker = cluster.node(1).broker();
        for (var user : List.of(FORMER, NEW)) assertThat(denialOfCall(user)).isEmpty();
        for (var user : List.of(FORMER, NEW))
            assertThat(broker.access()
                            .operators()
                            .rejection(user, OperatorAccess.toCluster(Action.UPDATE), "test", "10.0.1.1"))
                    .isEmpty();
        assertThat(broker.access()
                        .operators()
                        .rejection(
                                new Credentials("team", "x"),
                                OperatorAccess.toCluster(Action.UPDATE),
                                "test",
                                "10.0.1.1"))
                .isPresent();
        assertDone(finish());
        assertThat(broker.access()
                        .operators()
                        .rejection(FORMER, OperatorAccess.toCluster(Action.UPDATE), "test", "10.0.1.1"))
                .isPresent();
        assertThat(denialOfCall(FORMER)).contains("check signature failed.");
    }

    /// Why a node denies a call whose time this user signed.
    private Optional<String> denialOfCall(Credentials user) throws Exception {
        var time = "20261221T160128Z";
        var mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(user.secret().getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        var signature = HexFormat.of().withUpperCase().formatHex(mac.doFinal(time.getBytes(StandardCharsets.UTF_8)));
        var proof = Optional.of(new SignedText(user.user(), time, signature));
        return cluster.node(1)
                .broker()
                .access()
                .rejection(proof, List.of(), "call", new Address("10.0.1.1", 1))
                .map(Denial::message);
    }

    @Test
    void unauthorized_or_invalid_rotations_are_rejected() {
        for (int code : List.of(RequestCode.AUTH_ROTATE_SECRET, RequestCode.AUTH_FINISH_ROTATION)) {
            var stranger = client(0, new Credentials("team", "guessed"));
            assertThat(stranger.ask(code, overlap(OVERLAP), info(NEW)).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            var admins = Fields.builder()
                    .add("username", "admin")
                    .add("overlapMillis", 1000)
                    .build();
            assertThat(client(0, FORMER).ask(code, admins, info(NEW)).remark()).contains("super user");
        }
        assertThat(client(0, ADMIN)
                        .ask(RequestCode.AUTH_ROTATE_SECRET, overlap(Duration.ZERO), info(NEW))
                        .remark())
                .contains("1 ms to 366 days");
        assertThat(client(0, ADMIN)
                        .ask(RequestCode.REPORT_SECRET_USES, Fields.NONE, Response.NO_BODY)
                        .code())
                .isNotZero();
    }

    @Test
    void a_rotation_is_rejected_until_the_upgrade_is_finished() {
        var old = start(FeatureLevel.TIMERS);
        var answer = client(old, old.node(0), ADMIN).ask(RequestCode.AUTH_ROTATE_SECRET, overlap(OVERLAP), info(NEW));
        assertThat(answer.remark()).contains("trijet upgrade --finish");
        assertThat(client(old, old.node(0), FORMER).sendMessage("orders", "m").code())
                .isZero();
    }
}
