// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Language;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.FreePort;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Starts a node for each test, with a connection to its HTTP API and one to its broker.
abstract class ConsoleNode {
    static final JsonMapper JSON = JsonMapper.builder().build();

    @TempDir
    private Path directory;

    final HttpClient client = HttpClient.newHttpClient();
    final Map<String, String> flags = new LinkedHashMap<>();
    Node node;
    private FileDisk disk;
    private Socket socket;

    @BeforeEach
    void start() throws Exception {
        flags.put("data", data().toString());
        flags.put("segment-size", "64MiB");
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"})
            flags.putIfAbsent(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        launch();
    }

    private void launch() throws Exception {
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        disk = data.disk();
        node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, _ -> {});
        node.serve();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/health/ready").statusCode() == 200);
        var address = Address.parse(Objects.requireNonNull(flags.get("broker-listen")));
        socket = new Socket(address.host(), address.port());
        socket.setSoTimeout(10_000);
    }

    @AfterEach
    void stop() throws Exception {
        closeNode();
        client.close();
    }

    private void closeNode() throws IOException {
        socket.close();
        node.close();
        disk.close();
    }

    /// Starts the node again on its data, with the current `flags`.
    void restart() throws Exception {
        closeNode();
        launch();
    }

    Path data() {
        return directory.resolve("data");
    }

    /// The running broker's environment, in which a test can cause faults.
    Environment environment() throws ReflectiveOperationException {
        var field = Node.class.getDeclaredField("broker");
        field.setAccessible(true);
        var broker = (RecoveredBroker) field.get(node);
        return broker.ifRecovered().orElseThrow().parts().environment();
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(assertion);
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + flags.get("http-listen") + path));
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), BodyHandlers.ofString());
    }

    JsonNode json(String path) throws IOException, InterruptedException {
        var response = get("/v1/console/" + path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    HttpResponse<String> sendAgain(String consumer, String id, int times) throws Exception {
        var body = JSON.writeValueAsString(Map.of("consumer", consumer, "id", id, "sentAgain", times));
        return post("/v1/console/send-again", body);
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        var request = request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(body));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    Frame ask(int code, Fields fields, String body) throws IOException {
        var bytes = MemorySegment.ofArray(body.getBytes(StandardCharsets.UTF_8));
        var request = new Frame(HeaderEncoding.JSON, code, Language.JAVA, 513, 1, 0, null, fields, bytes);
        socket.getOutputStream().write(FrameCodec.encode(request).toArray(ValueLayout.JAVA_BYTE));
        var in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        var whole = ByteBuffer.allocate(4 + length).putInt(length).put(in.readNBytes(length));
        try {
            var answer = FrameCodec.decode(MemorySegment.ofArray(whole.array()), Limits.DEFAULT);
            assertThat(answer.code()).as(String.valueOf(answer.remark())).isZero();
            return answer;
        } catch (MalformedFrameException e) {
            throw new IOException(e);
        }
    }

    /// The id of its place.
    String sendMessage(String topic, int queue, String properties, String body) throws IOException {
        return sendMessage(Fields.NONE, topic, queue, properties, body);
    }

    String sendMessage(Fields extra, String topic, int queue, String properties, String body) throws IOException {
        var fields =
                Fields.of("producerGroup", "p", "topic", topic, "defaultTopic", "TBW102", "defaultTopicQueueNums", "4");
        var more = Fields.of(
                "queueId",
                Integer.toString(queue),
                "sysFlag",
                "0",
                "bornTimestamp",
                "1",
                "flag",
                "0",
                "properties",
                properties);
        var all = Fields.builder().addAll(fields).addAll(more).addAll(extra).build();
        return Objects.requireNonNull(
                ask(RequestCode.SEND_MESSAGE, all, body).fields().get("msgId"));
    }

    /// A message with which the consumer group `g` had no luck.
    void deadLetter(String body) throws IOException {
        ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, "{\"groupName\":\"g\"}");
        var id = sendMessage("T", 0, "UNIQ_KEY\u0001U1\u0002", body);
        // A send is acknowledged before it is indexed.
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/v1/console/messages?id=" + id).statusCode() == 200);
        var sent = MessageId.parse(id);
        var back = Fields.of("offset", Long.toString(sent.physicalOffset()), "group", "g", "delayLevel", "-1");
        ask(RequestCode.CONSUMER_SEND_MSG_BACK, back, "");
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
