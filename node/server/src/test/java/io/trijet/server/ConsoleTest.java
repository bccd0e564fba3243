// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Requests of the console to a node with a few messages.
class ConsoleTest extends ConsoleNode {
    private static final Path SHAPES = Path.of("src", "test", "resources", "io", "trijet", "server", "answers.txt");

    @Test
    void the_root_path_redirects_a_browser_to_the_console_and_gives_a_program_the_links() throws Exception {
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
    void a_log_in_redirects_only_to_a_console_view() throws Exception {
        assertThat(get("/login?view=" + encoded("#/messages?topic=T")).headers().firstValue("location"))
                .contains("/console#/messages?topic=T");
        for (var elsewhere : new String[] {"", "?view=//example.org", "?view=" + encoded("#/x\r\nSet-Cookie: a=b")})
            assertThat(get("/login" + elsewhere).headers().firstValue("location"))
                    .as(elsewhere)
                    .contains("/console");
    }

    @Test
    void messages_are_found_by_id_by_key_and_by_time() throws Exception {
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
    void a_dead_letter_is_redriven_once_and_only_to_its_group() throws Exception {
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
    void an_invalid_redrive_is_rejected_with_the_reason() throws Exception {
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
    void the_console_api_reports_topics_consumers_and_members() throws Exception {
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

    /// A route is added to `answers.txt` with its answer. What stands there stays as long as programs may read it.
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

        Awaitility.await("the group whose only attempt has failed")
                .atMost(Duration.ofSeconds(60))
                .until(() -> !json("members").path("failing").isEmpty());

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
