// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/// Output of `haStatus` and `getBrokerConfig` for a leader and for its replica.
final class ReplicaStatusTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 2);
    private final ClientLine line = world.connect();

    private JsonObject status(int node) {
        var answer = world.ask(world.node(node), line, RequestCode.GET_BROKER_HA_STATUS, Fields.NONE);
        return Json.readObject(answer.body());
    }

    @Test
    void the_transfer_rate_of_a_replica_is_reported() {
        world.createTopic("T", 1);
        for (int i = 0; i < 20; i++) world.send("T", 0, "x".repeat(10_000));
        world.world.runFor(3 * SECOND);
        var replica = status(0).objects("haConnectionInfo").getFirst();
        assertThat(replica.text("addr")).hasValue("127.0.0.1:10921");
        assertThat(replica.number("transferredByteInSecond", 0)).isBetween(20_000L, 100_000L);
        var own = status(1).object("haClientRuntimeInfo").orElseThrow();
        assertThat(own.text("masterAddr")).hasValue("127.0.0.1:10911");
        assertThat(own.number("transferredByteInSecond", 0)).isBetween(20_000L, 100_000L);
        assertThat(own.number("lastWriteTimestamp", 0)).isPositive();
        world.world.runFor(20 * SECOND);
        assertThat(status(0).objects("haConnectionInfo").getFirst().number("transferredByteInSecond", -1))
                .isLessThan(100);
    }

    private Properties settings(int node) throws IOException {
        var answer = world.ask(world.node(node), line, RequestCode.GET_BROKER_CONFIG, Fields.NONE);
        var settings = new Properties();
        settings.load(new StringReader(ConsumerWorld.text(answer.body())));
        return settings;
    }

    @Test
    void the_broker_config_response_describes_the_addressed_replica() throws IOException {
        assertThat(settings(0))
                .containsEntry("brokerRole", "SYNC_MASTER")
                .containsEntry("brokerId", "0")
                .containsEntry("flushDiskType", "SYNC_FLUSH");
        assertThat(settings(1))
                .containsEntry("brokerRole", "SLAVE")
                .containsEntry("brokerId", "2")
                .containsEntry("listenPort", "10921");
    }
}
