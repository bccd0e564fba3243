// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Two processes with one client id are both listed, and one process with many connections is listed once.
final class SharedClientIdsTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    private record Line(ConsumerWorld.Node node, ClientLine connection) {}

    /// Connects to two broker names' ports on two nodes.
    private List<Line> startProcess() {
        var lines = new ArrayList<Line>();
        for (int node = 0; node < 2; node++)
            for (int port : List.of(10_911, 10_921)) {
                var connection = world.connect();
                connection.localPort = port;
                lines.add(new Line(world.node(node), connection));
            }
        heartbeats(lines);
        return lines;
    }

    private void heartbeats(List<Line> lines) {
        for (var line : lines) world.heartbeat(line.node, line.connection, "c", "g", "T", "*");
    }

    private List<ClientConnection> listedAt(int node) {
        world.world.runFor(SECOND);
        var answer = world.ask(
                world.node(node),
                world.connect(),
                RequestCode.GET_CONSUMER_CONNECTION_LIST,
                Fields.of("consumerGroup", "g"));
        return ConsumerConnections.fromJson(Json.read(answer.body())).connections();
    }

    @Test
    void every_node_lists_both_processes_until_one_stops() {
        var first = startProcess();
        var second = startProcess();
        world.world.runFor(30 * SECOND);

        heartbeats(first);
        heartbeats(second);

        for (int node = 0; node < 3; node++)
            assertThat(listedAt(node)).doesNotHaveDuplicates().hasSize(2);
        second.forEach(line -> line.connection.hangUp());
        for (int node = 0; node < 3; node++) assertThat(listedAt(node)).hasSize(1);
    }

    @Test
    void a_client_that_reconnects_is_listed_once_while_its_old_connections_linger() {
        var old = startProcess();
        world.world.runFor(30 * SECOND);
        heartbeats(old);

        var renewed = startProcess();
        // These were on their way during the move.
        heartbeats(old);
        world.world.runFor(30 * SECOND);
        heartbeats(renewed);

        for (int node = 0; node < 3; node++) assertThat(listedAt(node)).hasSize(1);
    }
}
