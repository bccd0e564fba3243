// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import io.trijet.tools.wire.AnsweringBroker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OrderConfigurationTest {
    private static final TreeMap<String, Integer> QUEUES = new TreeMap<>(Map.of("trijet-b", 4, "trijet-a", 4));
    private static final TreeMap<String, Integer> OLD = new TreeMap<>(Map.of("broker-old", 4));

    private final NameServerValues values = new NameServerValues();
    private AnsweringBroker server;
    private OrderConfiguration configuration;

    @BeforeEach
    void start() throws Exception {
        server = new AnsweringBroker(values::answer);
        var address = Address.parse(server.address());
        configuration = new OrderConfiguration(new RemoteCluster(List.of(address), CallerIdentity.ANONYMOUS), address);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void the_order_config_lists_queues_by_broker_name_until_it_is_released() throws Exception {
        configuration.put("T", QUEUES);
        assertThat(values.reported("T")).contains("trijet-a:4;trijet-b:4");
        assertThat(configuration.isSet("T", QUEUES)).isTrue();
        assertThat(configuration.isChanged("T")).isTrue();
        configuration.release("T");
        assertThat(configuration.isChanged("T")).isFalse();
        assertThat(values.isOn()).isFalse();
        assertThat(values.isEmpty()).isTrue();
    }

    @Test
    void the_order_config_stays_enabled_while_another_topic_moves() throws Exception {
        configuration.put("T", QUEUES);
        configuration.put("U", QUEUES);
        configuration.release("T");
        assertThat(values.reported("T")).isEmpty();
        assertThat(configuration.isSet("U", QUEUES)).isTrue();
        configuration.release("U");
        assertThat(values.isOn()).isFalse();
    }

    @Test
    void an_order_config_that_was_in_use_is_kept_with_the_new_queues() throws Exception {
        values.switchOn();
        values.order("T", "broker-old:8");
        configuration.hold("T", OLD);
        assertThat(values.reported("T")).contains("broker-old:8");
        configuration.put("T", QUEUES);
        configuration.release("T");
        assertThat(configuration.isSet("T", QUEUES)).isTrue();
    }

    @Test
    void an_order_config_that_was_not_in_use_is_removed_on_release() throws Exception {
        values.order("T", "broker-old:8");
        configuration.hold("T", OLD);
        assertThat(values.reported("T")).contains("broker-old:4");
        configuration.put("T", QUEUES);
        // As a command does that was interrupted and is repeated.
        configuration.put("T", QUEUES);
        configuration.release("T");
        assertThat(values.isOn()).isFalse();
        assertThat(values.isEmpty()).isTrue();
    }
}
