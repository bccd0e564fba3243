// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.ApiTls;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.access.Credentials;
import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A cluster of RocketMQ and one of Trijet that speak TLS only and serve only users.
@Tag("long")
@Tag("patient")
final class SecuredMigrationTest {
    private static final String ADMIN = "admin-of-old";
    /// Version 4 wants more than 6 characters.
    private static final String TEAM = "team-one";

    private static final String TOPIC = "one-orders";

    /// As in RocketMQ's own configuration for ACL 2.0.
    private static final Map<String, String> USERS_OF_5 = Map.of(
            "authenticationEnabled", "true",
            "authenticationProvider", "org.apache.rocketmq.auth.authentication.provider.DefaultAuthenticationProvider",
            "authenticationMetadataProvider",
                    "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider",
            "initAuthenticationUser", "{\"username\":\"" + ADMIN + "\",\"password\":\"secret-of-" + ADMIN + "\"}",
            "innerClientAuthenticationCredentials",
                    "{\"accessKey\":\"" + ADMIN + "\",\"secretKey\":\"secret-of-" + ADMIN + "\"}",
            "authorizationEnabled", "true",
            "authorizationProvider", "org.apache.rocketmq.auth.authorization.provider.DefaultAuthorizationProvider",
            "authorizationMetadataProvider",
                    "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider");

    private static final String USERS_OF_4 = """
            accounts:
            - accessKey: %1$s
              secretKey: secret-of-%1$s
              admin: true
            - accessKey: %2$s
              secretKey: secret-of-%2$s
              admin: false
              defaultTopicPerm: DENY
              defaultGroupPerm: SUB
              topicPerms:
              - %3$s=PUB|SUB
            """.formatted(ADMIN, TEAM, TOPIC);

    @TempDir
    private Path directory;

    private static RPCHook as(String user) {
        return new AclClientRPCHook(new SessionCredentials(user, "secret-of-" + user));
    }

    private Path userFile(String user) throws IOException {
        var file = Files.createFile(
                directory.resolve(user),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.writeString(file, "accessKey: " + user + "\nsecretKey: secret-of-" + user + "\n");
    }

    @ParameterizedTest
    @EnumSource
    void users_keep_their_secrets_and_permissions(OldVersion version) throws Exception {
        var issuer = Issuer.in(directory);
        var issued = issuer.issue("node", List.of("localhost", "127.0.0.1"), 30);
        var trust = directory.resolve(Issuer.CERTIFICATE);
        var tls = new ApiTls(trust, Optional.empty()).context();
        var caller = new CallerIdentity(
                Optional.of(new Credentials(ADMIN, "secret-of-" + ADMIN)), Optional.of(tls), "the test's issuer");
        var options = List.of(
                "-Dtls.enable=true",
                "-Dtls.server.mode=enforcing",
                "-Dtls.test.mode.enable=false",
                "-Dtls.server.certPath=" + issued.certificate(),
                "-Dtls.server.keyPath=" + issued.key());
        var wanted = version == OldVersion.V5
                ? new OldCluster.Options(version, 1, USERS_OF_5, Map.of(), options, caller)
                : new OldCluster.Options(
                        version, 1, Map.of("aclEnable", "true"), Map.of("plain_acl.yml", USERS_OF_4), options, caller);
        var settings = new HashMap<>(Map.of(
                "tls", "enforcing",
                "tls-certificate", issued.certificate().toString(),
                "tls-key", issued.key().toString(),
                "authentication", "enforcing",
                "first-user-file", userFile("admin").toString(),
                "register-with-trust", trust.toString(),
                "register-with-user-file", userFile(ADMIN).toString()));
        try (var old = OldCluster.start(wanted);
                var admins = Clients.secured(old.nameServer(), as(ADMIN));
                var ones = Clients.secured(old.nameServer(), as(TEAM))) {
            old.createTopic(TOPIC, 4);
            old.createTopic("two-orders", 4);
            if (version == OldVersion.V5) {
                var admin = admins.admin();
                var broker = old.broker().toString();
                admin.createUser(broker, TEAM, "secret-of-" + TEAM, "Normal");
                var resources = List.of("Topic:" + TOPIC, "Group:*");
                admin.createAcl(broker, "User:" + TEAM, resources, List.of("Pub", "Sub"), List.of(), "Allow");
            }
            settings.put("register-with", old.nameServer());
            try (var cluster = TestCluster.raft().patient().with(settings).start()) {
                old.awaitBrokers(cluster.plan().brokerNames());
                copy(old, cluster, trust);
                // It knows only the old name server.
                var producer = ones.producer();
                Awaitility.await("a message to this cluster")
                        .atMost(TestCluster.PATIENCE)
                        .until(() -> cluster.plan()
                                .brokerNames()
                                .contains(producer.send(new Message(TOPIC, new byte[1]))
                                        .getMessageQueue()
                                        .getBrokerName()));
                try (var others = Clients.secured(cluster.namesrv(), as(TEAM))) {
                    var rejected = others.producer();
                    assertThatThrownBy(() -> rejected.send(new Message("two-orders", new byte[1])))
                            .hasStackTraceContaining("two-orders");
                }
            }
        }
    }

    /// In a process of its own, which is a user of this cluster.
    private void copy(OldCluster old, TestCluster cluster, Path trust) throws Exception {

        var line = new ArrayList<>(
                List.of("env", "TRIJET_CREDENTIALS=" + directory.resolve("admin"), "TRIJET_TLS_TRUST=" + trust));
        line.addAll(Programs.line(
                "tools",
                "takeover",
                "copy",
                "--from",
                old.nameServer(),
                "--from-user-file",
                directory.resolve(ADMIN).toString(),
                "--from-trust",
                trust.toString(),
                "--namesrv",
                cluster.namesrv()));
        var copied = ShortProcess.run(line, TestCluster.PATIENCE);
        assertThat(copied.succeeded()).as(copied.output()).isTrue();
        assertThat(copied.output()).contains(TEAM, TOPIC);
    }
}
