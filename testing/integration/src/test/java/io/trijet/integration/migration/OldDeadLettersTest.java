// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.name.Names;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `takeover dead-letters` on a broker that lists its topics in several pages, if its version can.
@Tag("long")
final class OldDeadLettersTest {
    /// More than are read at once.
    private static final List<String> BODIES =
            IntStream.range(0, 40).mapToObj(i -> "letter " + i).toList();

    @ParameterizedTest
    @EnumSource
    void all_are_copied_once(OldVersion version) throws Exception {
        var groups = IntStream.range(0, 7).mapToObj(i -> "failing-" + i).toList();
        try (var old = OldCluster.start(new OldCluster.Options(version, 1, Map.of("splitMetadataSize", "3")));
                var oldClients = new Clients(old.nameServer());
                var cluster = TestCluster.raft().start();
                var clients = new Clients(cluster.namesrv())) {
            for (var group : groups) old.createTopic(Names.deadLetterTopic(group), 1);
            var last = Names.deadLetterTopic(groups.getLast());
            TestCluster.await("the route")
                    .ignoreExceptions()
                    .until(() -> !old.admin().topicStats(last).isEmpty());
            var producer = oldClients.producer();
            for (var body : BODIES) producer.send(new Message(last, body.getBytes(UTF_8)));
            TestCluster.await("the old broker to index them")
                    .until(() ->
                            old.admin().topicStats(last).firstEntry().getValue().maxOffset() == BODIES.size());
            var takeover = new TakeoverTools(old.nameServer(), cluster.namesrv());

            assertThat(takeover.type("dead-letters")).contains(groups.getLast() + ": 40 dead letters copied");

            assertThat(takeover.type("dead-letters")).contains("no dead letters are left");
            assertThat(clients.read(last).awaitBodies(BODIES)).hasSameSizeAs(BODIES);
        }
    }
}
