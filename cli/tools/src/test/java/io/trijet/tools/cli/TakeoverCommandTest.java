// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.GroupConfigs;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.wire.AnsweringBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `trijet takeover`, run without a terminal. The old broker has the topic `t`, with 2 queues and a retention of 3 h.
final class TakeoverCommandTest {
    private static final TopicConfig OLD =
            TopicConfig.of("t", 2, Permission.READ_WRITE).withAttributes(new TreeMap<>(Map.of("reserve.time", "3")));
    private static final DataVersion VERSION = new DataVersion(1, 0, 1);

    private final TopicCluster cluster;

    TakeoverCommandTest() throws IOException {
        cluster = new TopicCluster();
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private static Response answerOfOld(Frame request) {
        return switch (request.code()) {
            case RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER ->
                Response.ok(NameList.topics(List.of()).encode());
            case RequestCode.GET_ALL_TOPIC_CONFIG -> Response.ok(new TopicConfigs(List.of(OLD), VERSION).encode());
            case RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG ->
                Response.ok(new GroupConfigs(List.of(), VERSION).encode());
            case RequestCode.GET_BROKER_RUNTIME_INFO ->
                Response.ok(new KvTable(Map.of("undecidedTransactions", "0")).encode());
            case RequestCode.GET_BROKER_CONFIG -> Response.ok();
            default -> Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
        };
    }

    private TopicCluster.Run takeover(String words) throws IOException {
        try (var old = new AnsweringBroker(TakeoverCommandTest::answerOfOld)) {
            old.lead(List.of("old"));
            var run = cluster.run(new TakeoverCommand(), (words + " --from " + old.address()).split(" ", -1));
            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
            return run;
        }
    }

    /// Has an operator give the topic 8 queues when the command first sends this request.
    private void widenAt(int request) {
        cluster.onRequest = code -> {
            if (code != request) return;
            cluster.onRequest = _ -> {};
            cluster.has(8, "+reserve.time=720", "broker-a", "broker-b");
        };
    }

    @Test
    void a_missing_topic_is_created_once() throws IOException {
        assertThat(takeover("copy").out()).containsPattern("made +topic +t");
        assertThat(takeover("copy").out()).containsPattern("equal +topic +t");
        assertThat(cluster.onEach.values()).containsExactly(OLD, OLD);
    }

    @Test
    void a_replacement_says_how_many_messages_it_deletes_and_hides() throws IOException {
        cluster.has(4, "+reserve.time=720", "broker-a", "broker-b");
        assertThat(takeover("copy --replace").err()).contains("3h deletes 80 of its 80", "hides 40 of its 80");
        assertThat(cluster.onEach.values()).containsExactly(OLD, OLD);
    }

    @Test
    void a_topic_that_changes_after_the_warning_gets_a_new_warning() throws IOException {
        cluster.has(2, "+reserve.time=720", "broker-a", "broker-b");
        widenAt(RequestCode.GET_TOPIC_CONFIG);
        assertThat(takeover("copy --replace").err()).contains("hides 120 of its 160");
    }

    @Test
    void a_topic_that_is_created_after_the_listing_is_not_overwritten() throws IOException {
        widenAt(RequestCode.GET_TOPIC_CONFIG);
        assertThat(takeover("copy").out()).containsPattern("differs +topic +t");
        assertThat(cluster.writes).isEmpty();
    }

    @Test
    void a_rollback_leaves_a_topic_on_its_broker_names() throws IOException {
        cluster.onEach.put("broker-b", TopicConfig.of("t", 2, Permission.READ));
        takeover("back --undo");
        assertThat(cluster.onEach).isEqualTo(Map.of("broker-b", TopicConfig.of("t", 2, Permission.READ_WRITE)));
    }
}
