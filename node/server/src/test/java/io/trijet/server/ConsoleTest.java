// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Requests of the console to a node with a few messages.
class ConsoleTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Path SHAPES = Path.of("src", "test", "resources", "io", "trijet", "server", "answers.txt");

    @TempDir
    private Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<String, String> flags = new LinkedHashMap<>();
    private Node node;
    private FileDisk disk;
    private Socket socket;

    @BeforeEach
    void start() throws Exception {
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"})
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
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
        socket.close();
        node.close();
        disk.close();
        client.close();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + flags.get("http-listen") + path));
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), BodyHandlers.ofString());
    }

    private JsonNode json(String path) throws IOException, InterruptedException {
        var response = get("/v1/console/" + path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> sendAgain(String consumer, String id, int times) throws Exception {
        var body = JSON.writeValueAsString(Map.of("consumer", consumer, "id", id, "sentAgain", times));
        return post("/v1/console/send-again", body);
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        var request = request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(body));
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private Frame ask(int code, Fields fields, String body) throws IOException {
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
    private String sendMessage(String topic, int queue, String properties, String body) throws IOException {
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
        var all = Fields.builder().addAll(fields).addAll(more).build();
        return Objects.requireNonNull(
                ask(RequestCode.SEND_MESSAGE, all, body).fields().get("msgId"));
    }

    /// A message with which the consumer group `g` had no luck.
    private void deadLetter(String body) throws IOException {
        ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, "{\"groupName\":\"g\"}");
        var sent = MessageId.parse(sendMessage("T", 0, "UNIQ_KEY\u0001U1\u0002", body));
        var back = Fields.of("offset", Long.toString(sent.physicalOffset()), "group", "g", "delayLevel", "-1");
        ask(RequestCode.CONSUMER_SEND_MSG_BACK, back, "");
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Test
    void a_browser_is_led_to_the_page_and_a_program_still_gets_the_links() throws Exception {
        var page = client.send(request("/").header("Accept", "text/html").build(), BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(303);
        assertThat(page.headers().firstValue("location")).contains("/console");
        assertThat(JSON.readTree(get("/").body()).path("links")).isNotEmpty();
        var served = get("/console");
        assertThat(served.headers().firstValue("content-security-policy").orElse(""))
                .contains("default-src 'none'", "frame-ancestors 'none'");
        assertThat(served.body()).contains("/console/assets/").doesNotContain("<style", "<script>", "onclick");
        assertThat(get("/console/assets/..%2Fconsole.html").statusCode()).isEqualTo(404);
    }

    @Test
    void who_logs_in_comes_back_to_the_view_and_to_no_other_place() throws Exception {
        assertThat(get("/login?view=" + encoded("#/messages?topic=T")).headers().firstValue("location"))
                .contains("/console#/messages?topic=T");
        for (var elsewhere : new String[] {"", "?view=//example.org", "?view=" + encoded("#/x\r\nSet-Cookie: a=b")})
            assertThat(get("/login" + elsewhere).headers().firstValue("location"))
                    .as(elsewhere)
                    .contains("/console");
    }

    @Test
    void messages_are_found_by_place_by_key_and_by_time() throws Exception {
        var id = sendMessage("T", 0, "KEYS\u0001order-1 x\u0002UNIQ_KEY\u0001U1\u0002", "<b>bold</b>");
        sendMessage("T", 1, "KEYS\u0001order-2\u0002", "second");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        !json("messages?topic=T&key=order-2").path("messages").isEmpty());

        for (var query : new String[] {"id=" + id, "topic=T&id=U1", "topic=T&key=order-1"}) {
            var found = json("messages?" + query).path("messages");
            assertThat(found).as(query).hasSize(1);
            assertThat(found.at("/0/id").asString()).isEqualTo(id);
            assertThat(found.at("/0/body/text").asString()).isEqualTo("<b>bold</b>");
        }
        long stored = json("messages?id=" + id).at("/messages/0/storedAtMillis").asLong();
        assertThat(json("messages?topic=T&since=" + stored).path("messages")).hasSize(2);
        assertThat(json("messages?topic=T&since=" + (stored + 3_600_000)).path("messages"))
                .isEmpty();
        assertThat(get("/v1/console/messages?id=" + id.replace('0', '1')).statusCode())
                .isEqualTo(400);
        assertThat(get("/v1/console/messages?topic=T&after=x").statusCode()).isEqualTo(400);
    }

    @Test
    void all_messages_of_a_topic_are_listed_page_by_page_in_both_directions() throws Exception {
        for (int number = 0; number < 50; number++) sendMessage("T", number % 4, "", "message " + number);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> json("topic?name=T").path("messages").asInt() == 50);
        for (var direction : new String[] {"", "&since=0"}) {
            var found = new LinkedHashMap<String, Long>();
            var next = "";
            while (found.size() < 50) {
                var page = json("messages?topic=T" + direction + "&after=" + next);
                for (var message : page.path("messages"))
                    found.put(
                            message.path("id").asString(),
                            message.path("storedAtMillis").asLong());
                if (page.path("next").isNull()) break;
                next = page.path("next").asString();
            }
            assertThat(found).as(direction).hasSize(50);
            var times = found.values().stream().toList();
            assertThat(times).isSortedAccordingTo(direction.isEmpty() ? (a, b) -> Long.compare(b, a) : Long::compare);
        }
    }

    @Test
    void a_dead_letter_is_sent_again_once_to_its_group_alone() throws Exception {
        deadLetter("poison");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("dead-letters?consumer=g").path("messages").isEmpty());
        var letter = json("dead-letters?consumer=g").at("/messages/0");
        var id = letter.path("id").asString();
        assertThat(letter.path("sentAgainAtMillis")).isEmpty();

        var sent = sendAgain("g", id, 0);
        assertThat(sent.statusCode()).as(sent.body()).isEqualTo(200);
        assertThat(sendAgain("g", id, 0).statusCode())
                .as("the same click again")
                .isEqualTo(409);

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> json("dead-letters?consumer=g")
                                .at("/messages/0/sentAgainAtMillis")
                                .size()
                        == 1);
        var copies = json("messages?topic=" + encoded("%RETRY%g")).path("messages");
        assertThat(copies).hasSize(1);
        assertThat(copies.at("/0/body/text").asString()).isEqualTo("poison");
        assertThat(copies.at("/0/tries").asInt()).isZero();
        assertThat(copies.at("/0/properties/RETRY_TOPIC").asString()).isEqualTo("T");
        assertThat(json("consumers").at("/consumers/0/deadLetters").asInt()).isEqualTo(1);
        assertThat(sendAgain("g", id, 1).statusCode()).as("on purpose").isEqualTo(200);
    }

    @Test
    void what_cannot_be_sent_again_is_rejected_and_says_why() throws Exception {
        var id = sendMessage("T", 0, "", "alive");
        assertThat(sendAgain("g", id, 0).statusCode()).as("no dead letter").isEqualTo(404);
        assertThat(sendAgain("g", "x", 0).statusCode()).isEqualTo(400);

        deadLetter("poison");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("dead-letters?consumer=g").path("messages").isEmpty());
        var dead = json("dead-letters?consumer=g").at("/messages/0/id").asString();
        ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, Fields.of("groupName", "g"), "");
        var rejected = sendAgain("g", dead, 0);
        assertThat(rejected.statusCode()).as(rejected.body()).isEqualTo(409);
        assertThat(rejected.body()).contains("no consumer group");
    }

    @Test
    void topics_consumers_and_members_are_reported_with_what_is_known() throws Exception {
        deadLetter("poison");
        sendMessage("T", 0, "", "unread");
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1"),
                "");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> json("consumers?search=g").at("/consumers/0/lag").asLong() == 1);

        var consumer = json("consumer?name=g");
        assertThat(consumer.path("waitingSinceMillis").asLong()).isPositive();
        assertThat(consumer.path("clients").asInt()).isZero();
        assertThat(consumer.at("/queues")
                        .valueStream()
                        .map(queue -> queue.path("topic").asString()))
                .contains("T");
        assertThat(json("topics?all=true&search=" + encoded("%DLQ%")).path("topics"))
                .hasSize(1);
        assertThat(json("topic?name=T").at("/consumers/0/consumer").asString()).isEqualTo("g");
        assertThat(get("/v1/console/topic?name=none").statusCode()).isEqualTo(404);
        assertThat(get("/v1/console/consumer?name=none").statusCode()).isEqualTo(404);

        assertThat(json("traffic?by=sender").at("/rows/0/name").asString()).isEqualTo("p");
        assertThat(json("traffic?by=sender").at("/rows/0/messages").asInt()).isEqualTo(2);
        assertThat(json("traffic").at("/rows/0/name").asString()).isEqualTo("T");
        assertThat(get("/v1/console/traffic?by=weather").statusCode()).isEqualTo(400);

        var members = json("members");
        assertThat(members.at("/members/0/answers").asBoolean()).isTrue();
        assertThat(members.at("/members/0/diskUsed").asDouble()).isBetween(0.0, 1.0);
        assertThat(members.at("/groups/0/leader").asString()).isEqualTo("n0");
        assertThat(members.at("/groups/0/replicas/0/inSync").asBoolean()).isTrue();
        assertThat(json("access").path("mayChange").asBoolean()).isTrue();
    }

    /// A route is added to `answers.txt` with its answer. What stands there stays as long as programs may read it.
    @Test
    void a_deleted_group_is_no_consumer_of_a_topic_although_its_offsets_remain() throws Exception {
        deadLetter("poison");
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1"),
                "");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("topic?name=T").path("consumers").isEmpty());

        ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, Fields.of("groupName", "g"), "");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> get("/v1/console/consumer?name=g").statusCode() == 404);
        assertThat(json("topic?name=T").path("consumers")).isEmpty();
    }

    @Test
    void answers_have_the_fields_types_and_order_that_programs_rely_on() throws Exception {
        deadLetter("poison");
        ask(
                RequestCode.HEART_BEAT,
                Fields.NONE,
                "{\"clientID\":\"c\",\"producerDataSet\":[{\"groupName\":\"p\"}],\"consumerDataSet\":[{\"groupName\":\"g\","
                        + "\"consumeType\":\"CONSUME_PASSIVELY\",\"messageModel\":\"CLUSTERING\","
                        + "\"consumeFromWhere\":\"CONSUME_FROM_LAST_OFFSET\",\"subscriptionDataSet\":[]}]}");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("dead-letters?consumer=g").path("messages").isEmpty());
        var id = json("dead-letters?consumer=g").at("/messages/0/id").asString();
        assertThat(sendAgain("g", id, 0).statusCode()).isEqualTo(200);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("messages?topic=" + encoded("%RETRY%g"))
                        .path("messages")
                        .isEmpty());

        Awaitility.await("sizes of topics, which nobody has asked for before")
                .atMost(Duration.ofSeconds(60))
                .until(() -> json("topics?all=true")
                        .path("topics")
                        .valueStream()
                        .allMatch(topic -> topic.path("bytes").isNumber()));

        var reported = new StringBuilder();
        for (var line : Files.readAllLines(SHAPES)) {
            if (line.startsWith(" ")) continue;
            var call = line.split(" ", 3);
            var answer = call[0].equals("POST") ? post(call[1], call[2]) : get(call[1]);
            reported.append(line).append('\n').append(AnswerShape.of(JSON.readTree(answer.body())));
        }
        assertThat(reported).hasToString(Files.readString(SHAPES));
    }
}
