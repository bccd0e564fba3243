// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.QueueCounts;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderedQueuesTest {
    private static final List<QueueCounts> QUEUES = List.of(
            new QueueCounts("broker-a", 8, 4, 6, 0),
            new QueueCounts("broker-b", 4, 4, 6, 0),
            new QueueCounts("broker-c", 4, 4, 4, 0));

    @ParameterizedTest
    @CsvSource({
        "broker-a:4;broker-b:4, true",
        "broker-b:2, true",
        "broker-a:5;broker-b:4, false",
        "broker-a:0, false",
        "broker-c:4, false",
        "broker-d:4, false",
        "broker-a:4;, false",
        "broker-a, false",
        "broker-a:x, false",
        "broker-a:-1, false",
        "broker-a:99999999999, false",
        "'', false"
    })
    void an_ordered_queue_list_applies_only_while_all_of_its_queues_are_writable(String text, boolean fits) {
        assertThat(OrderedQueues.fits(text, QUEUES)).isEqualTo(fits);
    }

    /// Clients split the list at both characters, and the format has no escape.
    @ParameterizedTest
    @CsvSource({"a-b, true", "a:b, false", "a:1, false", "a;b, false"})
    void leaderless_queues_are_listed_only_if_clients_can_parse_the_broker_name(String name, boolean isListed) {
        var queues = List.of(new QueueCounts(name, 4, 4, 6, 0));
        var brokers = List.of(new BrokerAddresses("trijet", name, new TreeMap<>()));
        assertThat(OrderedQueues.whileLeaderless(queues, brokers).isPresent()).isEqualTo(isListed);
    }
}
