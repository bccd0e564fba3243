// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.message.MessageId;
import io.trijet.runtime.FileDisk;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// What users who have no rights on the cluster may do over HTTP: `app` consumes as group `g`, `owner` may change that
/// group and topic `T`, and `lead` only the group.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TeamAccessTest {
    private final Map<String, String> flags = new LinkedHashMap<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<String, String> letters = new HashMap<>();
    private Node node;
    private FileDisk disk;
    private String message;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        for (var key : List.of("broker-listen", "member-listen", "namesrv-listen", "http-listen"))
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        open();
        try (var broker = RemotingClient.connect(
                Address.parse(Objects.requireNonNull(flags.get("broker-listen"))),
                Duration.ofSeconds(30),
                CallerIdentity.ANONYMOUS)) {
            fill(broker);
        }
        for (var group : List.of("g", "h"))
            Awaitility.await().until(() -> {
                letters.put(
                        group,
                        json(ask("", "/v1/console/dead-letters?consumer=" + group, ""))
                                .at("/messages/0/id")
                                .asString(""));
                return !letters.containsValue("");
            });
        close();
        flags.putAll(Map.of("authentication", "enforcing", "http-trust-local", "false"));
        open();
    }

    private void open() throws Exception {
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        disk = data.disk();
        node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, _ -> {});
        node.serve();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> ask("", "/health/ready", "").statusCode() == 200);
    }

    private void fill(RemotingClient broker) throws IOException {
        var send = Fields.builder()
                .add("producerGroup", "p")
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("defaultTopicQueueNums", 1)
                .add("queueId", 0)
                .add("sysFlag", 0)
                .add("bornTimestamp", 1)
                .add("flag", 0);
        message = Objects.requireNonNull(require(broker.call(
                        RequestCode.SEND_MESSAGE, send.build(), MemorySegment.ofArray("body".getBytes(UTF_8))))
                .fields()
                .get("msgId"));
        for (var group : List.of("g", "h")) {
            require(broker.call(
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    Fields.NONE,
                    GroupConfig.named(group).encode()));
            require(broker.call(
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    Fields.builder()
                            .add("offset", MessageId.parse(message).physicalOffset())
                            .add("group", group)
                            .add("delayLevel", -1)
                            .build()));
        }
        permit(broker, "app", "Sub", "Group:g");
        permit(broker, "owner", "Update", "Group:g", "Topic:T");
        permit(broker, "lead", "Update", "Group:g");
        permit(broker, "viewer", "Get", "Cluster:*");
    }

    private static void permit(RemotingClient broker, String user, String action, String... resources)
            throws IOException {
        var info = new UserInfo(user, Optional.of("secret-of-" + user), Optional.empty(), Optional.empty());
        require(broker.call(RequestCode.AUTH_CREATE_USER, Fields.of("username", user), info.encode()));
        var entries = Stream.of(resources)
                .map(resource -> AclInfo.entry(resource, List.of(action), List.of(), "Allow"))
                .toList();
        require(broker.call(
                RequestCode.AUTH_CREATE_ACL,
                Fields.of("subject", "User:" + user),
                new AclInfo(new Acl(user, entries, List.of())).encode()));
    }

    private static Frame require(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
        return answer;
    }

    private void close() throws IOException {
        node.close();
        disk.close();
    }

    @AfterAll
    void stop() throws IOException {
        close();
        client.close();
    }

    /// A body makes it a POST; its quotes are written as apostrophes. `wrong` is `app` with another secret.
    private HttpResponse<String> ask(String user, String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + flags.get("http-listen") + path));
        var credentials = (user.equals("wrong") ? "app" : user) + ":secret-of-" + user;
        if (!user.isEmpty())
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
        if (!body.isEmpty())
            request.header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode json(HttpResponse<String> answer) {
        return AnswerJson.MAPPER.readTree(answer.body());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            app owner lead viewer | /console |
            app owner lead viewer | /v1/console/access |
            app owner lead viewer | /v1/console/consumer?name=g |
            viewer | /v1/console/consumer?name=h |
            viewer | /v1/console/users |
            viewer | /v1/console/history |
            app | /v1/console/dead-letters?consumer=g |
            nobody | /v1/console/dead-letters?consumer=h |
            app | /v1/console/body?consumer=g&id=LETTER_G |
            nobody | /v1/console/body?consumer=g&id=LETTER_H |
            nobody | /v1/console/body?consumer=g&id=MESSAGE |
            nobody | /v1/console/body?id=LETTER_G |
            nobody | /v1/console/messages?topic=T |
            nobody | /v1/console/trace?id=MESSAGE |
            app | /v1/console/send-again | {'consumer':'g','id':'LETTER_G','sentAgain':0}
            nobody | /v1/console/send-again | {'consumer':'g','id':'LETTER_H','sentAgain':0}
            nobody | /v1/console/send-again | {'consumer':'h','id':'LETTER_H','sentAgain':0}
            owner lead | /v1/console/pause | {'consumer':'g','paused':false}
            nobody | /v1/console/pause | {'consumer':'h','paused':true}
            owner | /v1/console/reset-preview | {'consumer':'g','topic':'T','to':'end'}
            owner | /v1/console/reset | {'consumer':'g','queues':[{'topic':'T','group':'broker-a','queue':0,'to':0}]}
            nobody | /v1/console/reset | {'consumer':'g','queues':[{'topic':'%DLQ%h','group':'broker-a','queue':0,'to':0}]}
            nobody | /v1/console/quota | {'who':'group:g','limits':{'out':'1/s'}}
            """)
    void each_route_serves_exactly_the_permitted_users(String served, String path, @Nullable String body)
            throws Exception {
        UnaryOperator<String> withIds = text -> text.replace("LETTER_G", letters.getOrDefault("g", ""))
                .replace("LETTER_H", letters.getOrDefault("h", ""))
                .replace("MESSAGE", message);
        for (var user : List.of("", "wrong", "app", "owner", "lead", "viewer")) {
            var answer = ask(user, withIds.apply(path), body == null ? "" : withIds.apply(body));
            var expected = List.of(served.split(" ", -1)).contains(user) ? List.of(200) : List.of(401, 403, 404);
            assertThat(answer.statusCode()).as("%s: %s", user, answer.body()).isIn(expected);
        }
    }

    @Test
    void events_name_their_user_also_across_a_restart_and_contain_no_secret() throws Exception {
        assertThat(ask("lead", "/v1/console/pause", "{'consumer':'g','paused':true}")
                        .statusCode())
                .isEqualTo(200);

        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            var history = ask("viewer", "/v1/console/history", "");
            assertThat(json(history)
                            .path("events")
                            .valueStream()
                            .map(event -> event.path("text").asString() + " by "
                                    + event.path("who").asString()))
                    .contains(
                            "group g paused by lead at 127.0.0.1",
                            "user app created or changed by a client at 127.0.0.1")
                    .noneMatch(text -> text.contains("group h paused"));
            assertThat(history.body() + ask("viewer", "/v1/console/users", "").body())
                    .contains("Group:g")
                    .doesNotContain("secret");
        });
    }
}
