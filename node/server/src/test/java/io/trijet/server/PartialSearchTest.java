// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.runtime.FreePort;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Searches by key while one of two shards fails: it finds a large message, and has no memory for the response.
@Tag("long")
class PartialSearchTest extends ConsoleNode {
    private static final String LARGE = "m".repeat(1_200_000);
    private static final String KEYS = "UNIQ_KEY\u0001U1\u0002KEYS\u0001k\u0002";
    private static final Fields SECOND_SHARD = Fields.of("bname", "b");

    PartialSearchTest() {
        var member = "127.0.0.1:" + FreePort.next();
        flags.put("member-listen", member);
        flags.put("members", "n0@" + member);
        flags.put("mode", "raft");
        flags.put("groups", "a,b");
        flags.put("group-ports", "none");
    }

    @Test
    void a_search_by_key_returns_the_matches_of_the_shards_that_respond() throws Exception {
        sendMessage("T", 0, KEYS, "small");
        sendMessage(SECOND_SHARD, "T", 0, KEYS, LARGE);
        await(() -> foundCount("topic=T&key=k") == 2);

        exhaustMemory();

        assertThat(foundCount("topic=T&key=k")).isOne();

        assertThat(foundCount("topic=T&id=U1")).isOne();
    }

    @Test
    void a_redriven_dead_letter_is_not_listed_as_never_redriven() throws Exception {
        assertThat(sendAgain("g", deadLetterId(LARGE), 0).statusCode()).isEqualTo(200);
        await(() -> redriveCount() == 1);

        exhaustMemory();

        assertThat(get("/v1/console/dead-letters?consumer=g").statusCode()).isEqualTo(503);
    }

    @Test
    void a_redrive_needs_only_its_own_shard_but_a_trace_needs_all() throws Exception {
        var letter = deadLetterId("small");
        var trace = "trace?id=" + json("messages?topic=T").at("/messages/0/id").asString();
        var retries = "topic=" + encoded("%RETRY%g") + "&id=U1";
        sendMessage(SECOND_SHARD, "%RETRY%g", 0, KEYS, LARGE);
        var offset = Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "1");
        ask(RequestCode.UPDATE_CONSUMER_OFFSET, offset, "");
        await(() -> foundCount(retries) == 1
                && json(trace).at("/consumers/0/deadLetter").asBoolean(false));

        exhaustMemory();

        assertThat(sendAgain("g", letter, 0).statusCode()).isEqualTo(200);
        await(() -> redriveCount() == 1);
        assertThat(json(trace).at("/consumers/0/known").asBoolean(true)).isFalse();
        assertThat(get("/v1/console/messages?" + retries).statusCode()).isEqualTo(503);
    }

    private String deadLetterId(String body) throws Exception {
        deadLetter(body);
        await(() -> !json("dead-letters?consumer=g").path("messages").isEmpty());
        return json("dead-letters?consumer=g").at("/messages/0/id").asString();
    }

    private int foundCount(String query) throws Exception {
        return json("messages?" + query).path("messages").size();
    }

    private int redriveCount() throws Exception {
        return json("dead-letters?consumer=g")
                .at("/messages/0/sentAgainAtMillis")
                .size();
    }

    /// Leaves room for small requests only.
    private void exhaustMemory() throws ReflectiveOperationException {
        var memory = environment().memory();
        memory.open(MemoryHolder.HTTP_RESPONSES).reserve(memory.limitBytes(MemoryShare.REQUESTS) - 2L * LARGE.length());
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
