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
import org.apache.rocketmq.client.impl.CommunicationMode;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The official Node.js client, installed from the npm registry: it connects to one node and knows no other.
@Timeout(300)
@Tag("needs:npm")
final class NodejsClientTest {
    private static final List<String> FILES =
            List.of("package.json", "package-lock.json", "messages.cjs", "compressed.cjs");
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
    void the_nodejs_client_sends_and_consumes_normal_ordered_delayed_and_transactional_messages() throws Exception {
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

    @Test
    @SuppressWarnings("deprecation") // Only the client's internals can set a wrong flag.
    void the_nodejs_client_reads_compressed_bodies_and_only_a_corrupt_one_fails() throws Exception {
        admin.createTopic(topic, 1, Permission.READ_WRITE);
        try (var clients = new Clients(SharedCluster.namesrv())) {
            var producer = clients.producer();
            var queue = producer.fetchPublishMessageQueues(topic).getFirst();
            for (var type : CompressionType.values()) {
                producer.setCompressType(type);
                producer.send(new Message(topic, "", type.name(), new byte[50_000]), queue);
            }
            // The body is flagged as compressed, but is not.
            var header = new SendMessageRequestHeader();
            header.setProducerGroup(producer.getProducerGroup());
            header.setTopic(topic);
            header.setDefaultTopic(producer.getCreateTopicKey());
            header.setDefaultTopicQueueNums(1);
            header.setQueueId(0);
            header.setSysFlag(MessageSysFlag.COMPRESSED_FLAG);
            header.setBornTimestamp(System.currentTimeMillis());
            header.setFlag(0);
            header.setProperties("KEYS\1garbage\2");
            var instance = producer.getDefaultMQProducerImpl().getMqClientFactory();
            instance.getMQClientAPIImpl()
                    .sendMessage(
                            instance.findBrokerAddressInPublish(queue.getBrokerName()),
                            queue.getBrokerName(),
                            new Message(topic, new byte[100]),
                            header,
                            10_000,
                            CommunicationMode.SYNC,
                            null,
                            producer.getDefaultMQProducerImpl());
        }

        assertThat(run("node", "compressed.cjs", SharedCluster.grpcEndpoints().split(";", -1)[0], topic, "4"))
                .contains("ZLIB: 50000", "LZ4: 50000", "ZSTD: 50000", "garbage: corrupted");
    }
}
