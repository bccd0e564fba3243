// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.http.ControlApi;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.name.Language;
import io.trijet.runtime.Exit;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.FreePort;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// One whole node on real sockets and files, asked by raw frames and over HTTP.
class NodeTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Map<String, String> flags = new LinkedHashMap<>();
    private Node node;
    private FileDisk disk;
    private int opaque;

    @BeforeEach
    void start() throws Exception {
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"}) {
            flags.put(key, "127.0.0.1:" + FreePort.next());
        }
        format();
        launch();
    }

    private void format() {
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
    }

    private void launch() throws Exception {
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        disk = data.disk();
        node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, failure::complete);
        node.serve();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/health/ready").statusCode() == 200);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
        disk.close();
        client.close();
        assertThat(failure).isNotDone();
    }

    private URI uri(String path) {
        return URI.create("http://" + flags.get("http-listen") + path);
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
    }

    private JsonNode json(String path) throws IOException, InterruptedException {
        var response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.body()).endsWith("\n");
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> post(String path, String type, String body) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(uri(path)).header("Content-Type", type).POST(BodyPublishers.ofString(body));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private Socket connect(String key) throws IOException {
        var address = Address.parse(Objects.requireNonNull(flags.get(key)));
        var socket = new Socket(address.host(), address.port());
        socket.setSoTimeout(10_000);
        return socket;
    }

    private Frame ask(Socket socket, int code, Fields fields, String body) throws Exception {
        var bytes = MemorySegment.ofArray(body.getBytes(StandardCharsets.UTF_8));
        var request = new Frame(HeaderEncoding.JSON, code, Language.JAVA, 513, ++opaque, 0, null, fields, bytes);
        socket.getOutputStream().write(FrameCodec.encode(request).toArray(ValueLayout.JAVA_BYTE));
        var in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        var answer = ByteBuffer.allocate(4 + length).putInt(length).put(in.readNBytes(length));
        var frame = FrameCodec.decode(MemorySegment.ofArray(answer.array()), Limits.DEFAULT);
        assertThat(frame.opaque()).isEqualTo(opaque);
        return frame;
    }

    private Frame send(Socket socket, String body) throws Exception {
        var fields = Fields.of(
                "producerGroup",
                "p",
                "topic",
                "T",
                "defaultTopic",
                "TBW102",
                "defaultTopicQueueNums",
                "4",
                "queueId",
                "0",
                "sysFlag",
                "0",
                "bornTimestamp",
                "1",
                "flag",
                "0",
                "properties",
                "",
                "reconsumeTimes",
                "0",
                "unitMode",
                "false",
                "batch",
                "false");
        return ask(socket, RequestCode.SEND_MESSAGE, fields, body);
    }

    private Frame pull(Socket socket, long queueOffset) throws Exception {
        var fields = Fields.of(
                "consumerGroup",
                "c",
                "topic",
                "T",
                "queueId",
                "0",
                "queueOffset",
                Long.toString(queueOffset),
                "maxMsgNums",
                "32",
                "sysFlag",
                "6",
                "commitOffset",
                "0",
                "suspendTimeoutMillis",
                "1000",
                "subscription",
                "*",
                "subVersion",
                "0",
                "expressionType",
                "TAG");
        return ask(socket, RequestCode.PULL_MESSAGE, fields, "");
    }

    private static String text(MemorySegment bytes) {
        return new String(bytes.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_message_that_was_acknowledged_is_pulled_back_also_after_a_restart() throws Exception {
        try (var socket = connect("broker-listen")) {
            var sent = send(socket, "the message itself");
            assertThat(sent.code()).as(String.valueOf(sent.remark())).isZero();
            assertThat(sent.fields().get("queueOffset")).isEqualTo("0");
            assertThat(text(pull(socket, 0).body())).contains("the message itself");
        }
        assertThat(node.drain()).isTrue();
        node.close();
        disk.close();
        launch();
        try (var socket = connect("broker-listen")) {
            assertThat(text(pull(socket, 0).body())).contains("the message itself");
            assertThat(send(socket, "another").fields().get("queueOffset")).isEqualTo("1");
        }
        assertThat(json("/v1/replication").at("/groups/0/term").asLong()).isEqualTo(2048);
    }

    @Test
    void the_log_of_a_stopped_node_can_be_dumped_verified_and_reindexed() throws Exception {
        try (var socket = connect("broker-listen")) {
            assertThat(send(socket, "the message itself").code()).isZero();
        }
        node.close();
        disk.close();
        var data = directory.resolve("data").toString();
        assertThat(printed(Exit.DONE, "log", "dump", data, "-o", "json").lines())
                .isNotEmpty()
                .allMatch(line -> JSON.readTree(line).path("durable").asBoolean());
        assertThat(printed(Exit.DONE, "log", "verify", data)).contains("node        n0", "sound");
        assertThat(printed(Exit.DONE, "log", "messages", data).lines())
                .singleElement(STRING)
                .contains("\"topic\":\"T\"", "\"queueOffset\":0");
        assertThat(printed(Exit.DONE, "log", "messages", data, "--from", "1000000000"))
                .isEmpty();

        flipByteOf("the message itself");
        assertThat(printed(Exit.NO, "log", "verify", data)).contains("DAMAGED");
        assertThat(printed(Exit.REJECTED, "log", "accept", data)).isEmpty();
        assertThat(printed(Exit.DONE, "log", "accept", data, "--accept-data-loss"))
                .contains("nothing to accept");
        assertThat(printed(Exit.NO, "log", "rebuild", data)).contains("DAMAGED");

        flipByteOf("uhe message itself");
        var kept = Files.writeString(directory.resolve("data/group-0/kept/00000000000000000007"), "no kept file");
        assertThat(printed(Exit.NO, "log", "verify", data))
                .contains("DAMAGED     the file kept/00000000000000000007 is damaged")
                .doesNotContain("sound");
        assertThat(printed(Exit.NO, "log", "verify", data, "-o", "json")).contains("\"sound\":false");
        Files.delete(kept);

        assertThat(printed(Exit.DONE, "log", "rebuild", data)).contains("the next start rebuilds them");
        launch();
        try (var socket = connect("broker-listen")) {
            assertThat(text(pull(socket, 0).body())).contains("the message itself");
        }
    }

    private static String printed(int exit, String... arguments) {
        var usual = System.out;
        var printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThat(Main.run(arguments)).isEqualTo(exit);
        } finally {
            System.setOut(usual);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    /// The first byte of the text, in the only segment that there is: `t` and `u` become each other.
    private void flipByteOf(String text) throws IOException {
        try (var files = Files.list(directory.resolve("data/group-0/log"));
                var segment = FileChannel.open(
                        files.max(Comparator.comparingLong(file -> file.toFile().length()))
                                .orElseThrow(),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            var start = ByteBuffer.allocate(1 << 16);
            segment.read(start, 0);
            int at = new String(start.array(), StandardCharsets.ISO_8859_1).indexOf(text);
            segment.write(ByteBuffer.wrap(new byte[] {(byte) (start.get(at) ^ 1)}), at);
        }
    }

    @Test
    void the_name_server_port_is_served_by_the_same_node() throws Exception {
        try (var socket = connect("namesrv-listen")) {
            var route = ask(socket, RequestCode.GET_ROUTEINFO_BY_TOPIC, Fields.of("topic", "TBW102"), "");
            assertThat(route.code()).isZero();
            assertThat(text(route.body())).contains(flags.get("broker-listen"));
        }
    }

    @Test
    void the_node_reports_its_identity_role_and_replication_state() throws Exception {
        var page = json("/v1/node");
        assertThat(page.path("node").asString()).isEqualTo("n0");
        assertThat(page.path("role").asString()).isEqualTo("leader");
        assertThat(page.path("mode").asString()).isEqualTo("single");
        assertThat(page.path("flush").asString()).isEqualTo("sync");
        assertThat(page.at("/addresses/broker").asString()).isEqualTo(flags.get("broker-listen"));
        assertThat(page.path("pid").asLong()).isEqualTo(ProcessHandle.current().pid());
        var group = json("/v1/replication").at("/groups/0");
        assertThat(group.path("group").asString()).isEqualTo("broker-a");
        assertThat(group.path("safeEnd").asLong()).isEqualTo(group.path("end").asLong());
        assertThat(group.path("replicas")).hasSize(1);
        assertThat(json("/health/live").path("alive").asBoolean()).isTrue();
    }

    @Test
    void a_sent_message_shows_in_topics_queues_and_metrics() throws Exception {
        try (var socket = connect("broker-listen")) {
            assertThat(send(socket, "counted").code()).isZero();
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/v1/topics?format=table").body().contains("T "));
        assertThat(json("/v1/queues").path("queues").size()).isPositive();
        var metrics = get("/metrics");
        assertThat(metrics.headers().firstValue("content-type").orElse("")).startsWith("text/plain; version=0.0.4");
        assertThat(metrics.body())
                .contains("rocketmq_topic_number{cluster=\"trijet\"")
                .contains("trijet_log_safe_end_bytes{group=\"broker-a\"}")
                .contains("trijet_server_client_frames_total");
    }

    @Test
    void a_checksum_covers_the_safe_bytes_of_a_range() throws Exception {
        long end = json("/v1/replication").at("/groups/0/safeEnd").asLong();
        var sum = json("/v1/log/checksum?group=broker-a&from=0&to=" + end);
        assertThat(sum.path("bytes").asLong()).isEqualTo(end);
        assertThat(sum.path("checksum").asString()).matches("[0-9a-f]{8}");
        assertThat(get("/v1/log/checksum?from=5&to=1").statusCode()).isEqualTo(400);
        assertThat(get("/v1/log/checksum?from=a&to=1").body()).contains("from is 'a'", "hint");
        assertThat(get("/v1/log/checksum?group=other&from=0&to=1").statusCode()).isEqualTo(400);
    }

    @Test
    void changes_are_rejected_without_json_or_from_a_foreign_page() throws Exception {
        assertThat(post("/v1/promote", "text/plain", "{}").statusCode()).isEqualTo(415);
        assertThat(post("/v1/promote", "application/json", "not json").statusCode())
                .isEqualTo(400);
        var foreign = HttpRequest.newBuilder(uri("/v1/drain"))
                .header("Content-Type", "application/json")
                .header("Origin", "http://evil.example")
                .POST(BodyPublishers.ofString("{}"));
        var rejected = client.send(foreign.build(), BodyHandlers.ofString());
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(rejected.headers().firstValue("content-type").orElse("")).startsWith("application/problem+json");
        assertThat(get("/v1/promote").statusCode()).isIn(404, 405);
        assertThat(post("/v1/promote", "application/json", "{\"group\":\"other\"}")
                        .statusCode())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/promote", "/v1/transfer", "/v1/voters", "/v1/config"})
    void a_misspelt_field_is_not_taken_for_one_that_is_left_out(String path) throws Exception {
        var rejected = post(path, "application/json", "{\"brokername\":\"broker-b\"}");
        assertThat(rejected.statusCode()).isEqualTo(400);
        assertThat(rejected.body()).contains("unknown field 'brokername'");
    }

    @Test
    void the_printed_configuration_has_what_was_changed_while_the_node_runs() throws Exception {
        var changed = post("/v1/config", "application/json", "{\"set\":{\"retention\":\"48h\"}}");
        assertThat(changed.statusCode()).as(changed.body()).isEqualTo(200);
        assertThat(RunningSettings.print(Configuration.load(null, Map.of(), flags)))
                .containsPattern("(?m)^retention = 48h +# cluster$");
    }

    @Test
    void a_preview_names_a_shorter_retention_and_changes_nothing() throws Exception {
        var answer = post("/v1/config/preview", "application/json", "{\"set\":{\"fileReservedTime\":\"1\"}}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        var preview = JSON.readTree(answer.body());
        assertThat(preview.at("/shortened/0/to").asString()).isEqualTo("1h");
        assertThat(preview.at("/counts/0/brokerName").asString()).isEqualTo("broker-a");
        assertThat(RunningSettings.print(Configuration.load(null, Map.of(), flags)))
                .doesNotContain("retention = 1h");
    }

    @Test
    void promoting_a_single_node_that_already_leads_returns_a_json_response() throws Exception {
        var response = post("/v1/promote", "application/json", "{\"group\":\"broker-a\"}");
        assertThat(response.statusCode()).as(response.body()).isIn(200, 409);
        assertThat(JSON.readTree(response.body()).isObject()).isTrue();
    }

    @Test
    void an_invalid_transfer_is_rejected_with_the_reason() throws Exception {
        var rejected = post("/v1/transfer", "application/json", "{\"to\":\"n1\"}");
        assertThat(rejected.statusCode()).as(rejected.body()).isEqualTo(409);
        assertThat(JSON.readTree(rejected.body()).path("detail").asString()).isNotEmpty();
        assertThat(post("/v1/transfer", "application/json", "{}").statusCode()).isEqualTo(400);
        assertThat(post("/v1/transfer", "application/json", "{\"group\":\"other\",\"to\":\"n1\"}")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void the_node_reports_its_leadership_changes() throws Exception {
        var changes = json("/v1/replication").at("/groups/0/changes");
        assertThat(changes.valueStream().map(change -> change.path("change").asString()))
                .endsWith("leads", "safe");
        assertThat(changes.path(0).path("atMillis").asLong()).isPositive();
    }

    @Test
    void malformed_input_on_the_broker_port_closes_only_its_own_connection() throws Exception {
        try (var good = connect("broker-listen");
                var bad = connect("broker-listen")) {
            var header = "{not json".getBytes(StandardCharsets.UTF_8);
            bad.getOutputStream()
                    .write(ByteBuffer.allocate(8 + header.length)
                            .putInt(4 + header.length)
                            .putInt(header.length)
                            .put(header)
                            .array());
            assertThat(bad.getInputStream().read()).isEqualTo(-1);
            assertThat(send(good, "still served").code()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http-listen", "member-listen", "broker-listen", "namesrv-listen"})
    void a_port_in_use_is_named_in_the_error(String key) throws Exception {
        var taken = flags.get(key);
        flags.put("data", directory.resolve("other").toString());
        for (var other : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"}) {
            if (!other.equals(key)) flags.put(other, "127.0.0.1:" + FreePort.next());
        }
        format();
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        var config = ServerConfig.of(values, data.identity().clusterId());
        assertThatThrownBy(() -> openAndServe(config, data.disk()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot listen for")
                .hasMessageContaining(taken);
        data.disk().close();
    }

    private void openAndServe(ServerConfig config, FileDisk data) throws ConfigException, IOException {
        try (var second = Node.open(config, data, failure::complete)) {
            second.serve();
        }
    }

    @Test
    void how_long_a_drain_lingers_is_bounded() throws Exception {
        for (var wrong : List.of("-1", "120001", "1.5", "\"35\"")) {
            var rejected = post("/v1/drain", "application/json", "{\"lingerMillis\":" + wrong + "}");
            assertThat(rejected.statusCode()).isEqualTo(400);
            assertThat(rejected.body()).contains("specify milliseconds from 0 to 120000");
        }
        assertThat(get("/health/ready").statusCode()).isEqualTo(200);
        assertThat(post("/v1/drain", "application/json", "{\"lingerMillis\":120000}")
                        .statusCode())
                .as("one node alone has nobody to wait for")
                .isEqualTo(200);
    }

    @Test
    void a_drained_node_is_alive_and_not_ready() throws Exception {
        assertThat(post("/v1/drain", "application/json", "{}").statusCode()).isEqualTo(200);
        assertThat(node.drain()).as("told again, as by SIGTERM").isTrue();
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/health/ready").statusCode() == 503);
        assertThat(get("/health/ready").body()).contains("reasons");
    }

    @Test
    void stalled_requests_do_not_block_the_control_api() throws Exception {
        var open = new ArrayList<Socket>();
        for (int i = 0; i < ControlApi.MAX_CONNECTIONS; i++) {
            var socket = connect("http-listen");
            socket.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.UTF_8));
            open.add(socket);
        }
        try (var next = HttpClient.newHttpClient()) {
            var ask = HttpRequest.newBuilder(uri("/health/live")).build();
            assertThat(next.send(ask, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        }
        assertThat(get("/metrics").body()).doesNotContain("trijet_server_http_connections_slow_total 0.0");
        for (var socket : open) socket.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health/live", "/health/ready", "/metrics", "/v1/node", "/v1/topics", "/v1/nothing"})
    void a_head_request_gets_the_status_and_content_type_of_a_get(String path) throws Exception {
        var head = HttpRequest.newBuilder(uri(path)).HEAD().build();
        var answer = client.send(head, BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(get(path).statusCode());
        assertThat(answer.headers().firstValue("content-type"))
                .isEqualTo(get(path).headers().firstValue("content-type"));
        assertThat(answer.body()).isEmpty();
    }

    /// `option httpchk /health/ready` of HAProxy.
    @ParameterizedTest
    @ValueSource(strings = {"/health/live", "/health/ready"})
    void a_health_route_answers_the_options_method_like_get(String path) throws Exception {
        var probe = HttpRequest.newBuilder(uri(path)).method("OPTIONS", BodyPublishers.noBody());
        assertThat(client.send(probe.build(), BodyHandlers.ofString()).statusCode())
                .isEqualTo(get(path).statusCode())
                .isEqualTo(200);
    }

    @Test
    void where_other_machines_reach_the_control_api_a_change_needs_the_token() throws Exception {
        node.close();
        disk.close();
        flags.put("http-listen", "0.0.0.0:" + FreePort.next());
        launch();
        var rejected = post("/v1/promote", "application/json", "{}");
        assertThat(rejected.statusCode()).isEqualTo(401);
        assertThat(get("/v1/log/unserved?from=0").statusCode()).isEqualTo(401);
        var file = JSON.readTree(rejected.body()).path("tokenFile").asString();
        var request = HttpRequest.newBuilder(uri("/v1/promote"))
                .header("Content-Type", "application/json")
                .header(
                        "Authorization",
                        "Bearer " + Files.readString(Path.of(file)).strip())
                .POST(BodyPublishers.ofString("{}"));
        assertThat(client.send(request.build(), BodyHandlers.ofString()).statusCode())
                .isNotIn(401, 403);
    }

    /// The status of a change that is sent in this version of HTTP, with these further header lines.
    private int statusOfChange(String version, String headers) throws IOException {
        try (var socket = connect("http-listen")) {
            var request = "POST /v1/promote HTTP/" + version + "\r\nHost: localhost\r\n" + headers
                    + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var line = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            return Integer.parseInt(line.substring(9));
        }
    }

    private String tokenHeader() throws IOException {
        var token = Files.readString(directory.resolve("data/http-token")).strip();
        return "Authorization: Bearer " + token + "\r\n";
    }

    @Test
    void a_request_through_a_proxy_on_this_machine_needs_the_token() throws Exception {
        assertThat(statusOfChange("1.1", "")).isNotIn(401, 403);
        for (var header : new String[] {
            "Forwarded: for=192.0.2.7",
            "X-Forwarded-For: 127.0.0.1",
            "x-forwarded-proto: https",
            "Via: 1.1 proxy",
            "X-Real-IP: 192.0.2.7"
        }) {
            assertThat(statusOfChange("1.1", header + "\r\n")).as(header).isEqualTo(401);
            assertThat(statusOfChange("1.1", header + "\r\n" + tokenHeader())).isNotIn(401, 403);
        }
        assertThat(statusOfChange("1.0", "")).as("a plain proxy_pass of nginx").isEqualTo(401);
        assertThat(statusOfChange("1.0", tokenHeader())).isNotIn(401, 403);
    }

    @Test
    void without_trust_in_local_callers_every_change_needs_the_token() throws Exception {
        node.close();
        disk.close();
        flags.put("http-trust-local", "false");
        launch();

        assertThat(statusOfChange("1.1", "")).isEqualTo(401);
        assertThat(statusOfChange("1.1", tokenHeader())).isNotIn(401, 403);
    }

    @Test
    void the_health_port_returns_the_status_of_each_check_and_nothing_else() throws Exception {
        node.close();
        disk.close();
        flags.put("health-listen", "127.0.0.1:" + FreePort.next());
        launch();

        assertThat(probe("/health/live")).isEqualTo("200");
        assertThat(probe("/health/ready")).isEqualTo("200");
        assertThat(probe("/health/ready;exclude=leaderless")).isEqualTo("200");
        assertThat(get("/health/ready;exclude=leaderless").statusCode()).isEqualTo(200);
        for (var check : List.of("clients", "clients?sends=true", "clients?avoided=ok", "leader/broker-a"))
            assertThat(probe("/health/" + check)).as(check).isEqualTo("200");
        for (var page : List.of("/", "/metrics", "/v1/node", "/console", "/health/leader/unknown"))
            assertThat(probe(page)).as(page).isEqualTo("404");

        assertThat(node.drain()).isTrue();
        Awaitility.await().until(() -> probe("/health/ready").equals("503"));
        assertThat(probe("/health/ready;exclude=leaderless")).isEqualTo("503");
        assertThat(get("/health/ready;exclude=leaderless").body()).contains("\"ready\":false", "drained");
        assertThat(probe("/health/clients")).isEqualTo("503");
        assertThat(probe("/health/leader/broker-a")).isEqualTo("503");
        assertThat(probe("/health/live")).isEqualTo("200");
    }

    /// The default depends on a fixed HTTP port, so the node gets a loopback address of its own.
    @Test
    @EnabledOnOs(OS.LINUX)
    void the_default_health_port_is_reported_to_load_balancers_unless_it_is_taken() throws Exception {
        int unique = FreePort.next();
        var host = "127.79." + unique / 256 + "." + unique % 256;
        flags.put("http-listen", host + ":8071");
        node.close();
        disk.close();
        try (var _ = new ServerSocket(8079, 1, InetAddress.ofLiteral(host))) {
            launch();
        }
        assertThat(json("/v1/balancer").get("health").asString()).isEmpty();

        node.close();
        disk.close();
        launch();
        assertThat(json("/v1/balancer").get("health").asString()).isEqualTo("http://" + host + ":8079");
        try (var idle = new Socket(host, 8079)) {
            idle.setSoTimeout(60_000);
            assertThat(idle.getInputStream().read()).isNegative();
        }
        assertThat(get("/metrics").body()).contains("http_connections_slow_total 1");
    }

    /// The status code, followed by the body.
    private String probe(String path) throws IOException, InterruptedException {
        var uri = URI.create("http://" + flags.get("health-listen") + path);
        var response = client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        return response.statusCode() + response.body();
    }

    @Test
    void format_rejects_a_placeholder_as_the_first_users_or_the_clusters_secret() throws Exception {
        var file = Files.createFile(
                directory.resolve("secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        var data = "-Ddata=" + directory.resolve("other");

        Files.writeString(file, "accessKey: admin\nsecretKey: ${ADMIN_SECRET}\n");
        assertThat(Main.run("format", data, "-Dfirst-user-file=" + file)).isEqualTo(Exit.CONFIGURATION);
        Files.writeString(file, "{{ vault_cluster_secret }}\n");
        assertThat(Main.run("format", data, "-Dsecret-file=" + file)).isEqualTo(Exit.CONFIGURATION);
        Files.writeString(file, "0123456789abcdef\n");
        assertThat(Main.run("format", data, "-Dsecret-file=" + file)).isZero();
    }

    @Test
    void users_of_the_cluster_read_and_change_a_node_from_other_machines() throws Exception {
        node.close();
        disk.close();
        var file = Files.createFile(
                directory.resolve("first-user"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, "accessKey: admin\nsecretKey: one:two\n");
        flags.put("http-listen", "0.0.0.0:" + FreePort.next());
        flags.put("authentication", "enforcing");
        flags.put("first-user-file", file.toString());
        launch();
        assertThat(get("/metrics").statusCode()).isEqualTo(200);
        assertThat(get("/v1/node").statusCode()).isEqualTo(401);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> asUser("GET", "/v1/node", "admin:one:two") == 200);
        assertThat(asUser("GET", "/v1/node", "admin:other")).isEqualTo(403);
        assertThat(asUser("GET", "/v1/node", "nobody:one:two")).isEqualTo(403);
        assertThat(asUser("POST", "/v1/promote", "admin:other")).isEqualTo(403);
        assertThat(asUser("POST", "/v1/promote", "admin:one:two")).isNotIn(401, 403);
    }

    private int asUser(String method, String path, String user) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(uri(path))
                .header("Content-Type", "application/json")
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)))
                .method(method, BodyPublishers.ofString(method.equals("GET") ? "" : "{}"));
        return client.send(request.build(), BodyHandlers.ofString()).statusCode();
    }
}
