// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.runtime.FreePort;
import io.trijet.runtime.tls.TestCertificates;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A whole node that registers with name servers of the test's own.
final class RegistrationsTest {
    private static final String NAME = "trijet-a";

    @TempDir
    private Path directory;

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Map<String, String> flags = new LinkedHashMap<>();
    private SmallNameServer nameServer;
    /// The node, and what has to be closed after it.
    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeEach
    void prepare() throws Exception {
        nameServer = new SmallNameServer(ServerSocketFactory.getDefault());
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        flags.put("groups", NAME);
        flags.put("vip-channel", "false");
        flags.put("grpc-listen", "none");
        flags.put("register-with", nameServer.address());
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"})
            flags.put(key, "127.0.0.1:" + FreePort.next());
    }

    private Node start() throws Exception {
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        var node = Node.open(ServerConfig.of(values, data.identity().clusterId()), data.disk(), failure::complete);
        open.addAll(List.of(node, data.disk()));
        node.serve();
        return node;
    }

    @AfterEach
    void stop() throws Exception {
        for (var each : open) each.close();
        nameServer.close();
        assertThat(failure).isNotDone();
    }

    private String address() {
        return Objects.requireNonNull(flags.get("broker-listen"));
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what).atMost(Duration.ofSeconds(30)).until(condition::getAsBoolean);
    }

    private void awaitRegistered() {
        await("the broker name to be registered", () -> isRegistered(nameServer));
    }

    private boolean isRegistered(SmallNameServer with) {
        return with.addresses(NAME).equals(Map.of(0L, address()));
    }

    private void ask(String key, int code, Fields fields) throws Exception {
        var address = Address.parse(Objects.requireNonNull(flags.get(key)));
        try (var client = RemotingClient.connect(address, Duration.ofSeconds(10), CallerIdentity.ANONYMOUS)) {
            assertThat(client.call(code, fields).code()).isEqualTo(ResponseCode.SUCCESS);
        }
    }

    private void createTopic(int permission) throws Exception {
        ask(
                "broker-listen",
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                Fields.builder()
                        .add("topic", "orders")
                        .add("defaultTopic", "TBW102")
                        .add("readQueueNums", 4)
                        .add("writeQueueNums", 4)
                        .add("perm", permission)
                        .add("topicFilterType", "SINGLE_TAG")
                        .add("topicSysFlag", 0)
                        .add("order", false)
                        .build());
    }

    private void awaitPermission(int permission) {
        await("permission " + permission + " to be told", () -> nameServer.permission(NAME, "orders") == permission);
    }

    private String health() throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var page = URI.create("http://" + flags.get("http-listen") + "/health/ready");
            return client.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void each_change_of_a_topic_is_reported_and_a_deleted_one_has_no_permission() throws Exception {
        start();
        awaitRegistered();
        createTopic(Permission.READ_WRITE);
        awaitPermission(Permission.READ_WRITE);
        createTopic(Permission.READ);
        awaitPermission(Permission.READ);
        ask("broker-listen", RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "orders"));
        awaitPermission(0);
    }

    @Test
    @Tag("long")
    void a_name_server_that_forgot_the_broker_is_notified_again() throws Exception {
        start();
        awaitRegistered();
        nameServer.remove(NAME);
        awaitRegistered();
        nameServer.disconnectAll();
        await("the connection's end to be noticed", () -> !isRegistered(nameServer));
        awaitRegistered();
    }

    @Test
    void a_broker_name_that_another_cluster_has_registered_is_not_overwritten() throws Exception {
        nameServer.put(NAME, 0, "127.0.0.1:1");
        start();
        Awaitility.await("the refusal to be told")
                .atMost(Duration.ofSeconds(30))
                .until(
                        this::health,
                        text -> text.contains(
                                "a broker of another cluster, at 127.0.0.1:1, is registered under this name"));
        assertThat(nameServer.addresses(NAME)).containsExactly(Map.entry(0L, "127.0.0.1:1"));
        assertThat(nameServer.requests()).doesNotContain(RequestCode.REGISTER_BROKER);
        nameServer.remove(NAME);
        awaitRegistered();
    }

    @Test
    void another_clusters_broker_that_comes_later_ends_the_registration() throws Exception {
        start();
        awaitRegistered();
        nameServer.put(NAME, 2, "127.0.0.1:1");
        await("this node to withdraw", () -> nameServer.addresses(NAME).equals(Map.of(2L, "127.0.0.1:1")));
    }

    @Test
    void a_rejected_registration_is_reported_and_tried_again() throws Exception {
        nameServer.answerWith(ResponseCode.NO_PERMISSION);
        start();
        Awaitility.await("the refusal to be told")
                .atMost(Duration.ofSeconds(30))
                .until(this::health, text -> text.contains("it responded to request 103 with code 16"));
        nameServer.answerWith(ResponseCode.SUCCESS);
        awaitRegistered();
    }

    @Test
    void a_name_server_that_wants_tls_and_a_user_gets_both() throws Exception {
        try (var secured = new SmallNameServer(TestCertificates.server().getServerSocketFactory())) {
            secured.requireUser("a secret of the test");
            var user = Files.createFile(
                    directory.resolve("user"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(user, "accessKey: brokers\nsecretKey: a secret of the test\n");
            flags.put("register-with", secured.address());
            flags.put("register-with-user-file", user.toString());
            flags.put("register-with-trust", TestCertificates.ISSUER.toString());
            start();
            await("the broker name to be registered", () -> isRegistered(secured));
        }
    }

    @Test
    void a_name_server_that_hangs_holds_up_neither_another_nor_the_stop() throws Exception {
        try (var hangs = new ServerSocket(0)) {
            flags.put("register-with", "127.0.0.1:" + hangs.getLocalPort() + ";" + nameServer.address());
            var node = start();
            awaitRegistered();
            var stopped = CompletableFuture.runAsync(node::drain);
            await(
                    "the broker name to be taken back",
                    () -> nameServer.addresses(NAME).isEmpty());
            stopped.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void a_name_server_whose_address_this_cluster_has_taken_is_to_be_removed() throws Exception {
        flags.put("register-with", Objects.requireNonNull(flags.get("namesrv-listen")));
        start();

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(
                        this::health,
                        text -> text.contains("it is a node of this cluster: remove it from register-with"));
    }
}
