// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.environment.Address;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.tree.SourceTree;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.tools.wire.ClusterAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The official Node.js client, installed from the npm registry: it connects to one node and knows no other.
@Timeout(300)
@Tag("needs:npm")
final class NodejsClientTest {
    private static final List<String> FILES = List.of("package.json", "package-lock.json", "messages.cjs");
    private static final int QUEUES = 2;

    @TempDir
    static Path directory;

    private final String topic = Clients.unique("nodejs");
    private final ClusterAdmin admin =
            new ClusterAdmin(List.of(Address.parse(SharedCluster.namesrv().split(";", -1)[0])));

    @BeforeAll
    static void install() throws Exception {
        assumeTrue(Program.isThere("npm"), "npm is missing: install Node.js to test its client");
        Path sources = SourceTree.root().resolve("testing/integration/src/test/resources/nodejs");
        for (String file : FILES) Files.copy(sources.resolve(file), directory.resolve(file));
        run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error");
    }

    private static String run(String... command) throws Exception {
        return new Program(directory).run(command);
    }

    @Test
    void it_sends_and_consumes_normal_ordered_delayed_and_transactional_messages() throws Exception {
        for (String kind : List.of("normal", "ordered", "delayed", "transactions"))
            admin.createTopic(topic + "-" + kind, QUEUES, Permission.READ_WRITE);
        var orderly = JsonObject.builder().put("consumeMessageOrderly", true).build();
        admin.createGroup(GroupConfig.named(topic + "-orderly").with(orderly));

        String oneNode = SharedCluster.grpcEndpoints().split(";", -1)[0];
        assertThat(run("node", "messages.cjs", oneNode, topic, topic + "-orderly"))
                .contains("normal: passed", "ordered: passed", "delayed: passed", "transactional: passed");
    }

    @Test
    void the_manuals_program_sends_and_receives() throws Exception {
        admin.createTopic(topic, QUEUES, Permission.READ_WRITE);
        Files.writeString(directory.resolve("greetings.cjs"), ClientsPage.program("js", "SimpleConsumer", topic));
        assertThat(run("node", "greetings.cjs")).contains("received hello");
    }
}
