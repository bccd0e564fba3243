// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.Language;
import io.trijet.tools.takeover.Finding.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class TakeoverRulesTest {
    private static final ClientConnection CLIENT = new ClientConnection("c", "10.0.0.7:1", Language.JAVA, 0);

    private static TopicConfig topic(String name, Map<String, String> attributes) {
        return TopicConfig.of(name, 4, Permission.READ_WRITE).withAttributes(new TreeMap<>(attributes));
    }

    private static BrokerInventory broker(
            List<TopicConfig> topics, Map<String, JsonObject> groups, Map<String, String> runtime) {
        var byName = topics.stream().collect(Collectors.toMap(TopicConfig::name, topic -> topic));
        return new BrokerInventory(
                "old",
                new Address("10.0.0.8", 10911),
                new TreeMap<>(byName),
                Set.of(),
                new TreeMap<>(groups),
                runtime,
                0,
                new TreeMap<>());
    }

    private static ConsumerInventory consumer(String group, String topic, boolean isOrderly, long lag) {
        return new ConsumerInventory(
                group,
                List.of(CLIENT),
                new TreeSet<>(Set.of(topic)),
                isOrderly,
                false,
                new TreeMap<>(Map.of("old", lag)),
                10);
    }

    private static Inventory inventory(BrokerInventory broker, ConsumerInventory... consumers) {
        return new Inventory(List.of(broker), List.of(consumers), new TreeMap<>(), List.of(), List.of());
    }

    private static Map<String, Verdict> verdicts(Inventory old, String what) {
        return TakeoverRules.assess(old).stream()
                .filter(finding -> finding.what().equals(what))
                .collect(Collectors.toMap(Finding::name, Finding::verdict, (first, _) -> first));
    }

    @Test
    void a_compacted_topic_is_rejected_and_an_ordered_topic_is_reported_as_different() {
        var topics = List.of(
                topic("plain", Map.of()),
                topic("compact", Map.of("cleanup.policy", "COMPACTION")),
                topic("fifo", Map.of("message.type", "FIFO")),
                topic("orderly", Map.of()));
        var old = inventory(broker(topics, Map.of(), Map.of()), consumer("g", "orderly", true, 0));
        assertThat(verdicts(old, "topic"))
                .containsOnly(
                        Map.entry("plain", Verdict.WORKS),
                        Map.entry("compact", Verdict.REFUSED),
                        Map.entry("fifo", Verdict.DIFFERS),
                        Map.entry("orderly", Verdict.DIFFERS));
    }

    @Test
    void a_group_with_delays_that_no_message_can_wait_is_rejected() {
        var usual = GroupConfig.named("usual").toJson();
        var own = Json.read("""
                {"groupName":"own","groupRetryPolicy":{"type":"EXPONENTIAL","exponentialRetryPolicy":{"max":86400000}}}""");
        var groups = Map.of("usual", usual, "own", JsonObject.asObject("a group", own));
        var old = inventory(
                broker(List.of(), groups, Map.of()), consumer("usual", "t", false, 0), consumer("own", "t", false, 0));
        assertThat(verdicts(old, "consumers"))
                .containsOnly(Map.entry("usual", Verdict.WORKS), Map.entry("own", Verdict.REFUSED));
    }

    @Test
    void pending_messages_on_a_broker_are_counted_by_kind() {
        var runtime = Map.of(
                "scheduleMessageOffset_3",
                "7,9",
                "scheduleMessageOffset_5",
                "4,4",
                "timerCongestNum",
                "2",
                "putTps",
                "1.5 2 3");
        var broker = broker(List.of(), Map.of(), runtime);
        assertThat(broker.delayed()).containsOnly(Map.entry(3, 2L));
        assertThat(broker.sendsPerSecond()).isEqualTo(1.5);
        assertThat(TakeoverRules.pending(broker))
                .extracting(Finding::what)
                .containsExactly("delayed messages and retries", "timed messages");
    }

    @Test
    void a_broker_counts_as_empty_if_only_ignored_groups_have_a_backlog() {
        var old = inventory(broker(List.of(), Map.of(), Map.of()), consumer("dead", "t", false, 5));
        assertThat(Remainder.of(old, "old", Set.of(), List.of()).isEmpty()).isFalse();
        assertThat(Remainder.of(old, "old", Set.of("dead"), List.of()).isEmpty())
                .isTrue();
        assertThat(Remainder.of(old, "old", Set.of("dead"), List.of("t")).isEmpty())
                .isFalse();
    }
}
