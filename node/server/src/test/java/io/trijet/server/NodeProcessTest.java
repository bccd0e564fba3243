// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.HeapEstimate;
import io.trijet.config.ServerConfig;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// End of a node's process, and its message if it does not even begin.
class NodeProcessTest {
    private static final int PATIENCE_SECONDS = 60;

    @TempDir
    Path directory;

    private final List<Process> started = new ArrayList<>();
    private final List<String> settings = new ArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private int httpPort;

    @BeforeEach
    void choose() throws IOException {
        settings.add("-Ddata=" + directory.resolve("data"));
        settings.add("-Dsegment-size=64MiB");
        for (var key : List.of("broker-listen", "member-listen", "namesrv-listen")) {
            settings.add("-D" + key + "=127.0.0.1:" + FreePort.next());
        }
        httpPort = FreePort.next();
        settings.add("-Dhttp-listen=127.0.0.1:" + httpPort);
    }

    @AfterEach
    void end() {
        started.forEach(Process::destroyForcibly);
    }

    private Process run(String command, String... more) throws IOException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var line = new ArrayList<>(List.of(java, "-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
        line.addAll(jvmOptions);
        line.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path")));
        line.addAll(
                List.of("-Xlog:class+load:file=" + directory.resolve("classes.log"), Main.class.getName(), command));
        line.addAll(List.of(more));
        line.addAll(settings);
        var process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(command + ".log").toFile())
                .start();
        started.add(process);
        return process;
    }

    private static int exitOf(Process process) throws InterruptedException {
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    private String said(String command) throws IOException {
        return Files.readString(directory.resolve(command + ".log"), StandardCharsets.UTF_8);
    }

    private Process ready() throws Exception {
        assertThat(exitOf(run("format"))).as(said("format")).isZero();
        var process = run("server", "--stop-with-parent");
        awaitReady();
        return process;
    }

    private void awaitReady() {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/health/ready"))
                    .build();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> client.send(request, BodyHandlers.discarding()).statusCode() == 200);
        }
    }

    @Test
    @Tag("long")
    void a_ready_node_has_warmed_up_tls_before_its_first_client() throws Exception {
        ready();

        assertThat(Files.readString(directory.resolve("classes.log")))
                .contains("sun.security.ssl.Finished$FinishedMessage ");
    }

    @Test
    void a_node_that_is_asked_to_leave_drains_and_ends_with_0() throws Exception {
        var node = ready();
        node.destroy();
        assertThat(exitOf(node)).as(said("server")).isZero();
        assertThat(said("server"))
                .contains("node started node=n0 cluster=trijet mode=single flush=sync", "drained=true");
    }

    @Test
    @Tag("long")
    void the_first_grpc_call_does_not_have_to_load_its_classes_on_the_event_loop() throws Exception {
        settings.add("-Dgrpc-listen=127.0.0.1:" + FreePort.next());

        ready();

        assertThat(said("classes"))
                .contains(
                        "io.trijet.grpc.wire.SendMessageRequest$Builder ",
                        "io.trijet.grpc.wire.SystemProperties$Builder ",
                        "io.netty.handler.codec.http2.HpackDecoder ");
    }

    @Test
    @Tag("long")
    void a_node_whose_parent_is_gone_leaves_by_itself() throws Exception {
        var node = ready();
        node.getOutputStream().close();
        assertThat(exitOf(node)).as(said("server")).isZero();
        assertThat(said("server")).contains("parent process has exited", "drained=true");
    }

    @Test
    void an_unformatted_directory_is_rejected_with_78_and_what_to_do() throws Exception {
        assertThat(exitOf(run("server"))).isEqualTo(78);
        assertThat(said("server")).contains("data directory ", ") does not exist", "trijet format");
    }

    @Test
    void a_mistyped_key_is_rejected_with_78_and_the_nearest_one() throws Exception {
        assertThat(exitOf(run("server", "-Dretenton=1h"))).isEqualTo(78);
        assertThat(said("server")).contains("unknown key 'retenton', did you mean 'retention'?");
    }

    /// Formats in this process, which is faster.
    private void format() {
        settings.add("-Dgrpc-listen=none");
        assertThat(Main.run(
                        Stream.concat(Stream.of("format"), settings.stream()).toArray(String[]::new)))
                .isZero();
    }

    private void awaitLogged(String... texts) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(PATIENCE_SECONDS))
                .untilAsserted(() -> assertThat(said("server")).containsSubsequence(texts));
    }

    @Test
    @Tag("long")
    void start_on_a_taken_client_port_ends_with_78_and_keeps_the_last_failure() throws Exception {
        format();
        var earlier = new LastFailure(Instant.EPOCH, true, "an earlier failure");
        try (var file = FailureFile.open(directory.resolve("data"))) {
            file.write(earlier);
        }
        try (var taken = new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress())) {
            settings.add("-Dbroker-listen=127.0.0.1:" + taken.getLocalPort());

            assertThat(exitOf(run("server"))).as(said("server")).isEqualTo(78);
        }
        assertThat(said("server")).contains("cannot listen for clients");
        assertThat(LastFailure.in(directory.resolve("data"))).contains(earlier);
    }

    @Test
    @Tag("long")
    void start_after_an_unexpected_exception_reports_it_and_does_not_blame_the_disk() throws Exception {
        format();
        var checkpoints = Files.createDirectories(directory.resolve("data/group-0/checkpoints"));
        var beyondLong = "9".repeat(20);
        var stray = Files.createFile(checkpoints.resolve(beyondLong));
        assertThat(exitOf(run("server"))).as(said("server")).isEqualTo(70);
        Files.delete(stray);

        run("server", "--last-exit", "70");

        awaitLogged("node started");
        assertThat(LastFailure.in(directory.resolve("data")).orElseThrow().warning())
                .contains(beyondLong)
                .doesNotContain("disk");
    }

    @Test
    @Tag("long")
    void without_epoll_and_with_too_little_heap_for_its_limits_a_node_warns_and_starts() throws Exception {
        format();
        jvmOptions.add("-Dio.netty.transport.noNative=true");

        run("server", "-Dmax-topics=1000000");

        awaitLogged("set TRIJET_NODE_HEAP=", "epoll is unavailable", "explicit", "transport=nio");
    }

    @Test
    @Tag("long")
    void without_a_usable_temporary_directory_a_node_still_has_epoll() throws Exception {
        format();
        jvmOptions.add("-Djava.io.tmpdir=" + Files.createFile(directory.resolve("no-directory")));
        jvmOptions.add("-Xlog:library");

        run("server");

        awaitLogged(directory.resolve("data/libnetty").toString(), "transport=epoll");
    }

    @Test
    @Tag("long")
    void watchdog_with_a_value_has_one_child_whose_kill_the_next_run_reports() throws Exception {
        format();
        var parent = run("server", "--watchdog=true");
        awaitLogged("node started node=n0");
        assertThat(parent.descendants()).hasSize(1);

        parent.children().forEach(ProcessHandle::destroyForcibly);

        awaitLogged("node died, restarting it", "node started node=n0");
        assertThat(LastFailure.in(directory.resolve("data")).orElseThrow().reason())
                .contains("exit code 137");
        parent.destroy();
        assertThat(exitOf(parent)).as(said("server")).isZero();
    }

    @Test
    @Tag("long")
    void watchdog_in_an_argument_file_is_rejected() throws Exception {
        var arguments = Files.writeString(directory.resolve("arguments"), "--watchdog");

        assertThat(exitOf(run("server", "@" + arguments))).isEqualTo(78);
        assertThat(said("server")).contains("--watchdog must be on the command line");
    }

    @Test
    @Tag("long")
    void the_heap_that_is_advised_for_a_raised_limit_includes_added_broker_names() throws Exception {
        var member = "127.0.0.1:" + FreePort.next();
        settings.addAll(List.of("-Dmode=raft", "-Dmembers=n0@" + member, "-Dmember-listen=" + member));
        settings.addAll(List.of("-Dgroups=a", "-Dgroup-ports=" + FreePort.withVipChannel()));
        format();
        run("server");
        awaitReady();
        post("/v1/broker-names", "{\"name\":\"b\"}");
        awaitLogged("broker name opened");

        post("/v1/config", "{\"set\":{\"max-consumer-offsets\":\"10000000\"}}");

        awaitLogged("TRIJET_NODE_HEAP=");
        var formedWithBoth =
                Map.of("mode", "raft", "members", "n0@" + member, "groups", "a,b", "max-consumer-offsets", "10000000");
        var config = ServerConfig.of(Configuration.load(null, Map.of(), formedWithBoth), "any");
        assertThat(said("server")).contains("TRIJET_NODE_HEAP=" + HeapEstimate.mebibytes(config.node()) + "m");
    }

    private void post(String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(request.build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }
}
