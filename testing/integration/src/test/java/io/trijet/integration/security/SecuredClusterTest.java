// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.operations.BackupCommands;
import io.trijet.integration.traffic.Sends;
import io.trijet.runtime.certificate.Issuer;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two teams on a cluster that speaks TLS only, also between its members, and serves only users.
@Tag("long")
@Tag("patient")
final class SecuredClusterTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(1, Duration.ofMillis(5), OptionalInt.empty());
    private static final Pattern PLAIN_REJECTED =
            Pattern.compile("(?m)^trijet_server_client_plain_refused_total (.*)$");
    private static final List<String> HOSTS = List.of("localhost", "127.0.0.1");

    @TempDir
    private Path directory;

    private Issuer issuer;
    private Map<String, String> settings;

    @BeforeEach
    void configure() throws Exception {
        issuer = Issuer.in(directory);
        var issued = issuer.issue("node", HOSTS, 30);
        // As mqadmin reads it, below ROCKETMQ_HOME.
        Files.createDirectory(directory.resolve("conf"));
        var first = Files.createFile(
                directory.resolve("conf").resolve("tools.yml"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(first, "accessKey: admin\nsecretKey: secret-of-admin\n");
        settings = Map.of(
                "tls", "enforcing",
                "tls-certificate", issued.certificate().toString(),
                "tls-key", issued.key().toString(),
                "authentication", "enforcing",
                "first-user-file", first.toString());
    }

    private static RPCHook as(String user) {
        return new AclClientRPCHook(new SessionCredentials(user, "secret-of-" + user));
    }

    @Test
    void nothing_else_fails_while_a_leader_dies_a_certificate_is_replaced_and_a_user_revoked() throws Exception {
        try (var cluster = TestCluster.raft().patient().with(settings).start();
                var admins = Clients.secured(cluster.namesrv(), as("admin"));
                // These must get through the failover with the routes that they have.
                var ones = Clients.secured(cluster.namesrv(), as("one")).refreshing(RouteRefresh.DEFAULT);
                var twos = Clients.secured(cluster.namesrv(), as("two")).refreshing(RouteRefresh.DEFAULT)) {
            var admin = admins.admin();
            var broker = cluster.plan().nodes().getFirst().brokerAddress();
            for (var team : List.of("one", "two")) allow(admin, broker, team);
            var producerOfTwo = twos.producer();
            awaitTopic(ones.producer(), "one-orders");
            awaitTopic(producerOfTwo, "two-orders");
            try (var one = ones.send("one-orders", PACE);
                    var two = twos.send("two-orders", PACE)) {
                assertThatThrownBy(() -> producerOfTwo.send(new Message("one-orders", new byte[1])))
                        .hasStackTraceContaining("one-orders");
                var foreign = ones.producer()
                        .send(new Message("one-orders", new byte[1]))
                        .getOffsetMsgId();
                assertThat(ones.admin().viewMessage("one-orders", foreign)).isNotNull();
                assertThatThrownBy(() -> twos.admin().viewMessage("two-orders", foreign))
                        .as("another team's message under a topic of one's own")
                        .isInstanceOf(MQClientException.class);
                requireMqadmin(cluster.namesrv());
                killLeaderAndReplaceCertificate(cluster);
                Sends.awaitMore(two);
                Sends.requireNoneFailed(two, 0);

                cluster.bringBack();
                var queues = producerOfTwo.fetchPublishMessageQueues("two-orders");
                admin.deleteUser(broker, "two");
                requireRejected(producerOfTwo, queues);
                one.stop();
                Sends.requireNoneFailed(one, 0);
                requireAll(ones, "one-orders", one);
            }
            requireRejectedInPlainText(cluster);
        }
    }

    @Test
    void users_permissions_and_messages_come_back_from_a_backup_once_all_nodes_are_lost() throws Exception {
        var backup = directory.resolve("backup");
        try (var cluster =
                TestCluster.raft().patient().brokerNames(1).with(settings).start()) {
            try (var admins = Clients.secured(cluster.namesrv(), as("admin"));
                    var ones = Clients.secured(cluster.namesrv(), as("one"))) {
                allow(admins.admin(), cluster.plan().nodes().getFirst().brokerAddress(), "one");
                awaitTopic(ones.producer(), "one-orders");
            }
            assertThat(BackupCommands.backUp(cluster.plan(), backup)).contains("is complete");
            BackupCommands.startAnew(cluster, backup);

            try (var ones = Clients.secured(cluster.namesrv(), as("one"))) {
                var received = new Received();
                ones.consume("one-group", "one-orders", received.concurrently());
                assertThat(received.await(1)).isNotEmpty();
                var producer = ones.producer();
                assertThatThrownBy(() -> producer.send(new Message("two-orders", new byte[1])))
                        .hasStackTraceContaining("two-orders");
            }
            requireRejectedInPlainText(cluster);
        }
    }

    private static void allow(DefaultMQAdminExt admin, String broker, String team) throws Exception {
        admin.createUser(broker, team, "secret-of-" + team, "Normal");
        admin.createAcl(
                broker,
                "User:" + team,
                List.of("Topic:" + team + "-*", "Group:" + team + "-*"),
                List.of("Pub", "Sub"),
                List.of(),
                "Allow");
    }

    private static void awaitTopic(DefaultMQProducer producer, String topic) {
        TestCluster.await("the first send")
                .until(() -> producer.send(new Message(topic, "first", new byte[1])) != null);
    }

    private void killLeaderAndReplaceCertificate(TestCluster cluster) throws Exception {
        var before = cluster.leader(cluster.plan().firstBrokerName());
        cluster.kill(before.node().name());
        var next = cluster.awaitLeaderAfter(cluster.plan().firstBrokerName(), before)
                .node();
        var old = serial(next);
        issuer.issue("node", HOSTS, 30);
        Awaitility.await("the new certificate")
                .atMost(TestCluster.PATIENCE)
                .until(() -> !serial(next).equals(old));
    }

    /// The user was deleted when the call returned, on every node: none takes another message.
    private static void requireRejected(DefaultMQProducer producer, List<MessageQueue> queues) {
        for (var queue : queues)
            assertThatThrownBy(() -> producer.send(new Message(queue.getTopic(), new byte[1]), queue))
                    .as(queue.toString())
                    .hasStackTraceContaining("User:two is not found");
    }

    private static void requireAll(Clients clients, String topic, SendingApplication sent) throws Exception {
        var received = new Received();
        clients.consume("one-group", topic, received.concurrently());
        var keys = sent.acknowledged().stream().map(one -> one.id().toString()).toList();
        TestCluster.await("every acknowledged message")
                .until(() -> received.messages().stream()
                        .map(MessageExt::getKeys)
                        .collect(Collectors.toSet())
                        .containsAll(keys));
    }

    /// The user may send there with TLS. Without it the node closes the connection, and counts that as the reason.
    private static void requireRejectedInPlainText(TestCluster cluster) throws Exception {
        var node = cluster.node("n0");
        double before = plainRejected(node);
        try (var plain = Clients.of(node.namesrvAddress(), as("one"))) {
            var producer = plain.producer();
            assertThatThrownBy(() -> producer.send(new Message("one-orders", new byte[1])))
                    .hasRootCauseInstanceOf(RemotingException.class);
        }
        assertThat(plainRejected(node)).isGreaterThan(before);
    }

    private static double plainRejected(NodePlan node) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + "/metrics"))
                    .build();
            var page =
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body();
            return Double.parseDouble(PLAIN_REJECTED
                    .matcher(page)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1));
        }
    }

    /// The official program with the access keys of `conf/tools.yml`, and without them.
    private void requireMqadmin(String namesrv) throws Exception {
        assertThat(mqadmin(directory, namesrv)).contains("broker-a", "broker-c");
        assertThat(mqadmin(directory.resolve("elsewhere"), namesrv)).contains("username cannot be null");
    }

    private static String mqadmin(Path home, String namesrv) throws Exception {
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dtls.enable=true",
                        "-Drocketmq.home.dir=" + home,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "org.apache.rocketmq.tools.command.MQAdminStartup",
                        "clusterList",
                        "-n",
                        namesrv)
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    /// Of the certificate that a node shows, which the cluster's issuer has signed.
    private BigInteger serial(NodePlan node) throws Exception {
        var issuers = KeyStore.getInstance("PKCS12");
        issuers.load(null, new char[0]);
        try (var pem = Files.newInputStream(directory.resolve(Issuer.CERTIFICATE))) {
            issuers.setCertificateEntry(
                    "issuer", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(issuers);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        int port = Address.parse(node.brokerAddress()).port();
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
        }
    }
}
