// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.MqAdmin;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of `docs/deduplication.md`, as they stand there.
@Tag("long")
@Tag("patient")
final class DeduplicationPageTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");

    private final String topic = Clients.unique("invoices");
    private final List<String> blocks;

    DeduplicationPageTest() throws IOException {
        blocks = BLOCK.matcher(Files.readString(SourceTree.root().resolve("docs/deduplication.md")))
                .results()
                .map(block -> block.group(1).replace("invoices", topic))
                .toList();
    }

    /// Runs the lines, which must all succeed, and returns what they print.
    private static String type(String lines) {
        var printed = new StringBuilder();
        for (var line : lines.lines().toList()) {
            var words = line.substring("trijet ".length()) + " --cluster "
                    + SharedCluster.plan().nodeUrls();
            var said = Programs.runHere(Main.class, words.split(" ", -1));
            assertThat(said).as(line).startsWith("0\n");
            printed.append(said.substring("0\n".length()));
        }
        return printed.toString();
    }

    /// Waits until `topic list` shows this value for all broker names.
    private void awaitListed(boolean isOn) {
        var row = Pattern.compile("(?m)^" + topic + " +8 +8 +RW +" + isOn + "( +all)? *$");
        TestCluster.await("the setting in the list")
                .until(() -> row.matcher(type("trijet topic list")).find());
    }

    @Test
    void a_message_that_is_sent_again_gets_the_place_of_its_first_copy_until_the_setting_is_off() throws Exception {
        assertThat(type(blocks.get(0))).contains("deduplicate = true");
        awaitListed(true);
        try (var clients = new Clients(SharedCluster.namesrv())) {
            var producer = clients.producer();
            var message = new Message(topic, "paid".getBytes(UTF_8));
            var first = producer.send(message).getOffsetMsgId();
            var queues = producer.fetchPublishMessageQueues(topic);
            for (var queue : queues)
                assertThat(producer.send(message, queue).getOffsetMsgId()).isEqualTo(first);
            assertThat(producer.send(new Message(topic, message.getBody())).getOffsetMsgId())
                    .isNotEqualTo(first);

            type(blocks.get(1));
            TestCluster.await("a second copy")
                    .until(() -> !producer.send(message).getOffsetMsgId().equals(first));
        }
    }

    @Test
    void apply_sets_it_and_an_export_restores_it(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("topics.yaml"), blocks.get(2));
        assertThat(type("trijet apply -f " + file)).contains("deduplicate true");
        awaitListed(true);
        var exported = Pattern.compile("(?m)^  " + topic + ":\n(    .*\n)+").matcher(type("trijet export"));
        assertThat(exported.find()).isTrue();
        Files.writeString(file, "topics:\n" + exported.group());
        type(blocks.get(1));
        awaitListed(false);
        assertThat(type("trijet apply -f " + file)).contains("deduplicate false -> true");
    }

    @Test
    void mqadmin_sets_it_and_keeps_it_unless_it_is_removed() {
        var command = blocks.get(3)
                .strip()
                .substring("mqadmin ".length())
                .replace("127.0.0.1:9876", SharedCluster.namesrv())
                .replace("-c trijet", "-c DefaultCluster");
        for (var each : List.of(command, command.replace(" -a +deduplicate=true", ""))) {
            assertThat(MqAdmin.run(SharedCluster.namesrv(), each)).contains("success");
            awaitListed(true);
        }
        MqAdmin.run(SharedCluster.namesrv(), command.replace("+deduplicate=true", "-deduplicate"));
        awaitListed(false);
    }
}
