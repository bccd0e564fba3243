// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.body.DataVersion;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.TopicConfigs;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.name.Language;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CatalogPagesTest {
    private final TreeSet<String> names = new TreeSet<>(IntStream.range(0, 2 * CatalogPages.PAGE + 1)
            .mapToObj(i -> "topic-" + i)
            .toList());
    private long version;
    private Runnable betweenPages = () -> {};

    enum Broker {
        TRIJET,
        /// Starts over unless the request has its version, and makes pages shorter.
        ROCKETMQ_5,
        ROCKETMQ_4
    }

    private Set<String> read(Broker broker) {
        var pages = new CatalogPages(CatalogPages.Table.TOPICS);
        while (!pages.isComplete()) {
            pages.add(answer(broker, pages.nextRequest().build()));
            betweenPages.run();
        }
        return pages.entries(TopicConfig::fromJson).keySet();
    }

    private Frame answer(Broker broker, Fields request) {
        var current = new DataVersion(version, 0, 7);
        boolean startsOver =
                broker == Broker.ROCKETMQ_5 && !Json.write(current.toJson()).equals(request.get("dataVersion"));
        var page = names.stream()
                .skip(startsOver || broker == Broker.ROCKETMQ_4 ? 0 : Long.parseLong(request.get("topicSeq")))
                .limit(
                        switch (broker) {
                            case TRIJET -> CatalogPages.PAGE;
                            case ROCKETMQ_5 -> 1_500;
                            case ROCKETMQ_4 -> names.size();
                        })
                .map(name -> TopicConfig.of(name, 1, Permission.READ_WRITE))
                .toList();
        var fields = broker == Broker.ROCKETMQ_4 ? Fields.NONE : Fields.of("totalTopicNum", "" + names.size());
        var body = new TopicConfigs(page, current).encode();
        return new Frame(HeaderEncoding.JSON, 0, Language.JAVA, FrameCodec.VERSION, 0, 0, null, fields, body);
    }

    @ParameterizedTest
    @EnumSource
    void all_entries_are_read(Broker broker) {
        assertThat(read(broker)).isEqualTo(names);
    }

    @ParameterizedTest
    @EnumSource
    void a_deletion_between_two_pages_hides_nothing_else(Broker broker) {
        betweenPages = () -> {
            version = 1;
            names.remove("topic-0");
        };
        assertThat(read(broker).containsAll(names)).isTrue();
    }

    @Test
    void a_response_without_a_body_is_malformed_and_not_an_empty_table() {
        var none = new Frame(
                HeaderEncoding.JSON, 0, Language.JAVA, FrameCodec.VERSION, 0, 0, null, Fields.NONE, Response.NO_BODY);
        assertThatThrownBy(() -> new CatalogPages(CatalogPages.Table.TOPICS).add(none))
                .isInstanceOf(MalformedJsonException.class);
    }

    @Test
    void a_table_that_keeps_changing_is_read_if_the_broker_allows_it_and_is_an_error_otherwise() {
        betweenPages = () -> version++;
        assertThat(read(Broker.TRIJET)).isEqualTo(names);
        assertThatThrownBy(() -> read(Broker.ROCKETMQ_5)).hasMessageContaining("changed during each of 50 readings");
    }
}
