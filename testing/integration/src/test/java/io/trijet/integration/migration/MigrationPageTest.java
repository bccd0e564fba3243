// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import io.trijet.integration.traffic.Application.Kind;
import io.trijet.integration.tree.SourceTree;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Types the commands of `docs/migrate.md` from top to bottom, while clients use the old cluster.
@Tag("long")
final class MigrationPageTest {
    private static final String PROMPT = "trijet takeover ";
    private static final String OLD_NAME_SERVERS = "10.0.0.8:9876;10.0.0.9:9876";

    private static final Map<String, String> OLD_SETTINGS = Map.of("autoCreateTopicEnable", "false");

    private static final Duration BETWEEN_CHANGES = Duration.ofMillis(100);

    private final StringWriter said = new StringWriter();

    /// What follows `trijet takeover` in the page's commands.
    private static List<String> commands() throws IOException {
        return Files.readString(SourceTree.root().resolve("docs/migrate.md"))
                .lines()
                .filter(line -> line.startsWith(PROMPT))
                .map(line -> line.substring(PROMPT.length()))
                .toList();
    }

    /// Types the command while topics are made on both sides: all brokers register anew again and again.
    private void typeAmidChanges(String command, OldCluster old, TestCluster cluster) throws Exception {
        var isOver = new AtomicBoolean();
        var changes = CompletableFuture.supplyAsync(() -> {
            int made = 0;
            for (int number = 0; !isOver.get(); number++) {
                if (areMade(number, old, cluster)) made++;
                LockSupport.parkNanos(BETWEEN_CHANGES.toNanos());
            }
            return made;
        });
        try {
            type(command, old, cluster);
        } finally {
            isOver.set(true);
        }
        assertThat(changes.get()).as("topics that were made meanwhile").isPositive();
    }

    /// Either cluster may be too busy where other tests take the processor.
    private static boolean areMade(int number, OldCluster old, TestCluster cluster) {
        try {
            old.admin().createTopic("old-" + number, 1, Permission.READ_WRITE);
            Connections.admin(cluster.namesrv()).createTopic("new-" + number, 1, Permission.READ_WRITE);
            return true;
        } catch (Failure _) {
            return false;
        }
    }

    private void type(String command, OldCluster old, TestCluster cluster) {
        var words = new ArrayList<String>();
        for (var word : command.split(" ", -1))
            words.add(word.replace("'", "")
                    .replace(OLD_NAME_SERVERS, old.nameServer())
                    .replace("broker-old", OldCluster.BROKER)
                    .replace("trijet-a", cluster.plan().firstBrokerName()));
        new TakeoverTools(old.nameServer(), cluster.namesrv()).type(said, words.toArray(String[]::new));
    }

    @Test
    void the_pages_commands_take_a_cluster_over_while_its_clients_go_on() throws Exception {
        assertThat(commands()).hasSizeGreaterThan(6);
        try (var old = OldCluster.start(new OldCluster.Options(OldVersion.V5, 1, OLD_SETTINGS))) {
            old.admin().createTopic("greetings", 4, Permission.READ_WRITE);
            old.admin().createTopic("orders", 4, Permission.READ_WRITE);
            old.admin().createTopic(UnusualConsumers.POISON, 1, Permission.READ_WRITE);
            try (var application = Application.start(new Clients(old.nameServer()), Map.of(Kind.PLAIN, "greetings"));
                    var ordered = Application.start(new Clients(old.nameServer()), Map.of(Kind.ORDERED, "orders"));
                    var slow = new Clients(old.nameServer()).pollingEvery(5_000);
                    var cluster = TestCluster.raft()
                            .patient()
                            .with(Map.of("register-with", old.nameServer()))
                            .start()) {
                old.awaitBrokers(cluster.plan().brokerNames());
                application.awaitMore(20, List.of(OldCluster.BROKER));
                var unusual = new UnusualConsumers(slow, "greetings");
                for (var command : commands()) {
                    if (command.startsWith("move")) typeAmidChanges(command, old, cluster);
                    else type(command, old, cluster);
                }
                long last = application.sentTo(OldCluster.BROKER);
                application.awaitMore(20, cluster.plan().brokerNames());
                assertThat(application.sentTo(OldCluster.BROKER)).isEqualTo(last);
                application.finish();
                ordered.finish();
                unusual.requireAllAt(cluster);
                assertThat(said.toString())
                        .contains(
                                "autoCreateTopicEnable",
                                "false there, true here",
                                "2 are only on " + OldCluster.BROKER);
                assertThat(cluster.trijetHere("config", "show", "auto-create-topics"))
                        .startsWith("0 ")
                        .contains("false");

                // The old broker refuses some while it is busy, and has nobody to stand in for it in the beginning.
                assertThat(application.failures())
                        .noneMatch(
                                failure -> cluster.plan().brokerNames().stream().anyMatch(failure::contains));
            }
        }
    }
}
