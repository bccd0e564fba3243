// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.UniqueIds;
import io.trijet.protocol.message.WireHost;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BrokerPropertiesTest {
    @Test
    void adding_a_unique_key_drops_pairs_without_a_name_or_value() {
        for (var ignored : List.of("UNIQ_KEY\1\2", "TAGS\1\2", "\1value\2", "name\2", "\2")) {
            assertThat(stored(ignored + "a\1b")).isEqualTo(stored("a\1b"));
            assertThat(stored("a\1b\2" + ignored)).isEqualTo(stored("a\1b"));
        }
    }

    private static String stored(String sent) {
        var world = new World(1);
        var machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        machine.start();
        var ids = new UniqueIds(WireHost.of(new Address("127.0.0.1", 1)), new Random(1));
        return new BrokerProperties("trijet", ids, machine.clock(), machine.lane("broker-a"))
                .on(MessageProperties.ofEncoded(sent))
                .encodedText();
    }
}
