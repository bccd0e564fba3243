// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.AclUtils;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The official client and `mqadmin` with access keys, on a cluster that serves only users.
@Tag("long")
@Tag("patient")
final class UsersTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static RPCHook admin;

    @BeforeAll
    static void start() throws Exception {
        // The file that mqadmin reads is the one from which the cluster has its first user.
        Path file = Files.createFile(
                directory.resolve("tools.yml"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, "accessKey: admin\nsecretKey: first-secret\n");
        admin = AclUtils.getAclRPCHook(file.toString());
        cluster = TestCluster.raft()
                .patient()
                .with("authentication", "enforcing")
                .with("first-user-file", file.toString())
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String namesrv() {
        return cluster.namesrv();
    }

    private static String mqadmin(String command) {
        return MqAdmin.run(namesrv(), admin, command);
    }

    private static RPCHook user(String name, String policy) {
        assertThat(mqadmin("createUser -c DefaultCluster -u " + name + " -p secret-of-" + name))
                .contains("success")
                .doesNotContain("Exception");
        assertThat(mqadmin("createAcl -c DefaultCluster -s User:" + name + " " + policy))
                .contains("success")
                .doesNotContain("Exception");
        return new AclClientRPCHook(new SessionCredentials(name, "secret-of-" + name));
    }

    @Test
    void two_teams_send_and_receive_their_own_topics_only() throws Exception {
        RPCHook one = user("team-1", "-r Topic:one*,Group:one* -a Pub,Sub -d Allow");
        RPCHook two = user("team-2", "-r Topic:two*,Group:two* -a Pub,Sub -d Allow");
        try (var ones = Clients.of(namesrv(), one);
                var twos = Clients.of(namesrv(), two)) {
            var sender = ones.producer();
            var stranger = twos.producer();
            for (int i = 0; i < 20; i++)
                assertThat(sender.send(new Message("one-orders", "hello".getBytes(UTF_8)))
                                .getSendStatus())
                        .isEqualTo(SendStatus.SEND_OK);
            assertThatThrownBy(() -> stranger.send(new Message("one-orders", "hello".getBytes(UTF_8))))
                    .hasStackTraceContaining("one-orders");

            var received = new Received();
            ones.consume("one-group", "one-orders", received.concurrently());
            received.await(20);
        }
    }

    private static GrpcClients grpcClients(String name, String secret) {
        return new GrpcClients(ClientConfiguration.newBuilder()
                .setEndpoints(cluster.plan().grpcEndpoints())
                .setCredentialProvider(new StaticSessionCredentialsProvider(name, secret)));
    }

    @Test
    void clients_of_version_5_may_do_what_their_user_may() throws Exception {
        user("team-5", "-r Topic:five*,Group:five* -a Pub,Sub -d Allow");
        for (String topic : List.of("five-orders", "six-orders"))
            assertThat(mqadmin("updateTopic -c DefaultCluster -t " + topic)).contains("success");
        try (GrpcClients ours = grpcClients("team-5", "secret-of-team-5");
                GrpcClients forged = grpcClients("team-5", "guessed")) {
            ours.producer("five-orders", _ -> TransactionResolution.COMMIT)
                    .send(GrpcClients.message("five-orders", "hello").build());
            SimpleConsumer consumer = ours.simpleConsumer("five-group", "five-orders", FilterExpression.SUB_ALL);
            List<MessageView> received = new ArrayList<>();
            Awaitility.await().atMost(TestCluster.PATIENCE).until(() -> {
                received.addAll(consumer.receive(16, Duration.ofSeconds(20)));
                return !received.isEmpty();
            });
            assertThat(received).extracting(GrpcClients::body).containsExactly("hello");
            consumer.ack(received.getFirst());

            assertThatThrownBy(() -> ours.producer("six-orders", _ -> TransactionResolution.COMMIT))
                    .hasStackTraceContaining("User:team-5 has no permission to access Topic:six-orders");
            assertThatThrownBy(() -> forged.producer("five-orders", _ -> TransactionResolution.COMMIT))
                    .hasStackTraceContaining("check signature failed.");
        }
    }

    @Test
    void mqadmin_administers_users_and_policies_with_its_access_key_file() {
        assertThat(MqAdmin.run(namesrv(), "clusterList")).contains("username cannot be null");
        String broker = cluster.plan().nodes().getFirst().brokerAddress();
        String other = cluster.plan().nodes().getLast().brokerAddress();

        assertThat(mqadmin("createUser -c DefaultCluster -u ann -p one -t Normal"))
                .doesNotContain("Exception");
        assertThat(mqadmin("updateUser -c DefaultCluster -u ann -s disable")).doesNotContain("Exception");
        assertThat(mqadmin("getUser -b " + other + " -u ann")).contains("ann", "one", "Normal", "disable");
        assertThat(mqadmin("listUser -b " + broker + " -f an")).contains("ann").doesNotContain("admin");
        assertThat(mqadmin("copyUser -f " + broker + " -t " + other + " -u ann"))
                .contains("success");

        assertThat(
                        mqadmin(
                                "createAcl -c DefaultCluster -s User:ann -r Topic:t*,Group:g -a Pub,Sub -i 10.0.0.0/8 -d Allow"))
                .doesNotContain("Exception");
        assertThat(mqadmin("updateAcl -c DefaultCluster -s User:ann -r Group:g -a Sub -d Deny"))
                .doesNotContain("Exception");
        assertThat(mqadmin("getAcl -b " + other + " -s User:ann"))
                .contains("User:ann", "Topic:t*", "10.0.0.0/8", "Allow", "Group:g", "Deny");
        assertThat(mqadmin("listAcl -b " + broker + " -s ann")).contains("Group:g");
        assertThat(mqadmin("copyAcl -f " + broker + " -t " + other + " -s User:ann"))
                .contains("success");
        assertThat(mqadmin("deleteAcl -c DefaultCluster -s User:ann -r Topic:t*"))
                .doesNotContain("Exception");
        assertThat(mqadmin("getAcl -b " + broker + " -s User:ann"))
                .contains("Group:g")
                .doesNotContain("Topic:t*");

        assertThat(mqadmin("deleteUser -c DefaultCluster -u ann")).doesNotContain("Exception");
        assertThat(mqadmin("listUser -c DefaultCluster")).contains("admin").doesNotContain("ann");
    }

    /// With the producers' keys in place first, nobody notices.
    @Test
    void a_cluster_goes_from_open_to_permissive_to_enforcing_without_a_failed_send() throws Exception {
        Path file = directory.resolve("tools.yml");
        try (var open = TestCluster.raft()
                .patient()
                .with("authentication", "disabled")
                .with("first-user-file", file.toString())
                .start()) {
            String names = open.plan().namesrvAddresses();
            assertThat(MqAdmin.run(names, admin, "createUser -c DefaultCluster -u app -p secret"))
                    .contains("success");
            assertThat(MqAdmin.run(names, admin, "createAcl -c DefaultCluster -s User:app -r Topic:* -a Pub -d Allow"))
                    .contains("success");
            RPCHook app = new AclClientRPCHook(new SessionCredentials("app", "secret"));
            assertThat(MqAdmin.run(names, admin, "updateTopic -c DefaultCluster -t steady"))
                    .contains("success");
            // Nodes that are drained wait for clients to turn to others.
            try (var traffic = Clients.of(names, app)
                    .send("steady", new SendingApplication.Pace(1, Duration.ofMillis(5), OptionalInt.of(1_000)))) {
                Sends.awaitMore(traffic);
                for (String mode : List.of("permissive", "enforcing")) {
                    for (NodePlan node : open.plan().nodes()) {
                        String text = Files.readString(node.configFile());
                        Files.writeString(
                                node.configFile(),
                                text.replaceAll("(?m)^authentication = .*$", "authentication = " + mode));
                    }
                    open.restartAll();
                    Sends.awaitMore(traffic);
                }
                Sends.requireNoneFailed(traffic, 0);
            }
            assertThat(MqAdmin.run(names, "topicList")).contains("username cannot be null");
        }
    }
}
