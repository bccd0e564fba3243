// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.MqAdmin;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import io.trijet.integration.traffic.Application.Kind;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes in mode `raft` with which a broker of RocketMQ is registered.
@Tag("long")
@Tag("patient")
final class NameServersFirstTest {
    /// The command of `docs/migrate.md` that has the old broker register here, too.
    private static String command(OldCluster old, String nameServers) throws IOException {
        var line = Files.readString(SourceTree.root().resolve("docs/migrate.md"))
                .lines()
                .map(String::strip)
                .filter(text -> text.startsWith("mqadmin updateBrokerConfig "))
                .findFirst()
                .orElseThrow();
        return line.substring("mqadmin ".length())
                .replace("'", "")
                .replace("10.0.0.8:10911", old.broker().toString())
                .replace("10.0.0.8:9876;10.0.0.9:9876", old.nameServer())
                .replace("10.0.0.8:9876", old.nameServer())
                .replace("10.0.1.1:9876;10.0.1.2:9876;10.0.1.3:9876", nameServers);
    }

    @Test
    void clients_that_know_only_our_name_servers_leave_the_old_broker() throws Exception {
        var options = new OldCluster.Options(OldVersion.V5, 1, Map.of("updateNameServerAddrPeriod", "5000"));
        try (var cluster = TestCluster.raft()
                .patient()
                .with(Map.of("foreign-brokers", "true"))
                .start()) {
            var nameServers = cluster.namesrv();
            var takeover = new TakeoverTools(nameServers, nameServers);
            try (var old = OldCluster.start(options)) {
                assertThat(MqAdmin.run(old.nameServer(), command(old, nameServers)))
                        .contains("success");
                OldCluster.awaitBrokers(nameServers, CallerIdentity.ANONYMOUS, List.of(OldCluster.BROKER));
                var topic = Clients.unique("shared");
                var inOrder = Clients.unique("ordered");
                for (var name : List.of(topic, inOrder)) old.createTopic(name, 4);
                try (var application = Application.start(new Clients(nameServers), Map.of(Kind.PLAIN, topic));
                        var ordered = Application.start(new Clients(nameServers), Map.of(Kind.ORDERED, inOrder))) {
                    application.awaitMore(20, List.of(OldCluster.BROKER));
                    takeover.type("copy");
                    takeover.type("move", inOrder);
                    application.awaitMore(20, cluster.plan().brokerNames());
                    cluster.kill(cluster.leader(cluster.plan().brokerNames().getFirst())
                            .node()
                            .name());
                    long killedAt = System.nanoTime();
                    takeover.type("close", OldCluster.BROKER);
                    takeover.type("watch", OldCluster.BROKER);
                    old.stop("broker");
                    application.awaitMore(20, cluster.plan().brokerNames());
                    application.finish();
                    ordered.finish();

                    assertThat(application.failuresNotInFlightAt(killedAt)).isEmpty();
                }
            }
        }
    }
}
