// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Traces, quotas, reset previews and sorted lists in the console.
@Tag("long")
class ConsoleOperationsTest extends ConsoleNode {
    @Test
    void a_message_that_cannot_be_looked_up_is_not_reported_as_missing() throws Exception {
        var id = sendMessage("T", 0, "KEYS\u0001k\u0002", "m".repeat(100_000));
        await(() -> !json("messages?topic=T&key=k").path("messages").isEmpty());
        assertThat(json("trace?id=" + id).at("/replicas/0").asString()).isEqualTo("n0");
        assertThat(json("body?id=" + id).path("base64").binaryValue()).hasSize(100_000);
        assertThat(json("messages?topic=T&key=other").path("messages")).isEmpty();
        assertThat(get("/v1/console/trace?id=" + id.substring(0, 26) + "FFFFFF").statusCode())
                .isEqualTo(404);

        assertThat(node.drain()).isTrue();

        assertThat(List.of("trace?id=" + id, "body?id=" + id, "messages?id=" + id, "messages?topic=T&key=k"))
                .allSatisfy(query ->
                        assertThat(get("/v1/console/" + query).statusCode()).isIn(503, 504));
    }

    @Test
    void a_quota_is_listed_from_when_it_is_set_until_it_is_removed() throws Exception {
        var quota = "{\"who\":\"group:g\",\"limits\":{\"out\":\"50/s\"}}";
        assertThat(post("/v1/console/quota", quota).statusCode()).isEqualTo(200);
        for (var wrong : List.of(quota.replace("group:g", "cluster"), quota.replace("50/s", "soon")))
            assertThat(post("/v1/console/quota", wrong).statusCode()).isEqualTo(400);
        assertThat(json("quotas").path("quotas")).containsExactly(JSON.readTree(quota));

        post("/v1/console/quota", quota.replace("50/s", ""));

        assertThat(json("quotas").path("quotas")).isEmpty();
    }

    @Test
    void a_malformed_change_of_quotas_or_settings_is_rejected_and_changes_nothing() throws Exception {
        var quota = "{\"who\":\"group:g\",\"limits\":{\"out\":\"50/s\"}}";
        assertThat(post("/v1/console/quota", quota).statusCode()).isEqualTo(200);
        var settings = get("/v1/config").body();
        var requests = """
                console/quota {'who':'group:g'}
                console/quota {'who':'group:g','limits':{}}
                console/quota {'who':'group:g','limits':'1/s'}
                console/quota {'who':'group:g','limits':[{'out':'1/s'}]}
                console/quota {'who':'group:g','limits':{'out':['1/s']}}
                console/quota {'who':'group:g','limits':{'otu':''}}
                config {'scope':['node:n0'],'set':{'max-topics':'500'}}
                config {'set':{'max-topics':'500'},'remove':'retention'}
                config {'set':['max-topics=500'],'remove':['retention']}
                config/preview {'scope':{'node':'n0'},'set':{'retention':'1h'}}
                """;

        assertThat(requests.replace('\'', '"').lines()).allSatisfy(request -> {
            var parts = request.split(" ", 2);
            assertThat(post("/v1/" + parts[0], parts[1]).statusCode()).isEqualTo(400);
        });

        assertThat(json("quotas").path("quotas")).containsExactly(JSON.readTree(quota));
        assertThat(get("/v1/config").body()).isEqualTo(settings);
    }

    @Test
    void a_reset_is_previewed_for_each_kind_of_target() throws Exception {
        deadLetter("poison");
        for (int i = 0; i < 2; i++) sendMessage("T", 0, "", "m");
        await(() -> previewed("\"end\"") == 3);

        assertThat(previewed("\"start\"")).isZero();
        assertThat(previewed("\"offset\",\"offset\":2")).isEqualTo(2);
        assertThat(previewed("\"time\",\"millis\":" + Long.MAX_VALUE)).isEqualTo(3);
    }

    private long previewed(String target) throws Exception {
        var answer = post(
                "/v1/console/reset-preview", "{\"consumer\":\"g\",\"topic\":\"T\",\"queue\":0,\"to\":" + target + "}");
        return JSON.readTree(answer.body()).at("/queues/0/to").asLong(-1);
    }

    @Test
    void groups_are_sorted_by_their_dead_letters() throws Exception {
        ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, "{\"groupName\":\"h\"}");
        deadLetter("poison");
        await(() -> json("consumers").at("/consumers/0/deadLetters").asInt(0) == 1);

        assertThat(json("consumers?sort=deadLetters").findValuesAsString("consumer"))
                .containsExactly("h", "g");
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
