// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.protocol.config.ConfigText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Configuration files of RocketMQ, read by a node or converted.
class RocketFilesTest {
    /// As most tutorials have it.
    private static final String BROKER = """
            # the first broker
            brokerClusterName=rocketmq-cluster
            brokerName=broker-a
            brokerId=0
            defaultTopicQueueNums=4
            listenPort=10911
            deleteWhen=04
            fileReservedTime=120
            diskMaxUsedSpaceRatio=88
            storePathRootDir=/usr/local/rocketmq/store
            storePathCommitLog=/usr/local/rocketmq/store/commitlog
            maxMessageSize=65536

            brokerRole=ASYNC_MASTER
            flushDiskType=ASYNC_FLUSH
            checkTransactionMessageEnable=false
            enablePropertyFilter=true
            messageDelayLevel=1s 5s 10s 30s 1m
            """;

    private static String converted(String text) {
        return ConvertedFile.of(ConfigText.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Configuration loaded(String text, Path directory) throws IOException, ConfigException {
        var file = directory.resolve("node.conf");
        Files.writeString(file, text);
        return Configuration.load(file, Map.of(), Map.of());
    }

    private static List<String> keysOfRocketMq() throws IOException {
        try (var stream = RocketFilesTest.class.getResourceAsStream("rocketmq-keys.txt")) {
            assertThat(stream).isNotNull();
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(" "))
                    .flatMap(line -> Stream.of(line.strip().split(" ", -1)))
                    .distinct()
                    .toList();
        }
    }

    @Test
    void every_key_of_rocketmq_is_used_ignored_with_a_reason_or_rejected_with_what_to_do() throws Exception {
        var unknown = new ArrayList<String>();
        var names = new KeyNames();
        for (var name : keysOfRocketMq()) if (names.canonical(name).isEmpty()) unknown.add(name);
        assertThat(keysOfRocketMq()).hasSizeGreaterThan(500);
        assertThat(unknown).isEmpty();
    }

    @Test
    void a_broker_conf_becomes_a_nodes_file_line_by_line(@TempDir Path directory) throws Exception {
        var file = converted(BROKER);
        assertThat(file).isEqualTo("""
                # the first broker
                cluster = rocketmq-cluster
                groups = broker-a
                # brokerId = 0: broker ids are assigned automatically (0 for the leader, the node number plus 1 for a follower)
                topic-queues = 4
                broker-port = 10911
                # deleteWhen = 04: expired segments are deleted automatically within 10 s
                retention = 120h
                # diskMaxUsedSpaceRatio = 88: the oldest segments may be deleted early at 85 % disk usage, and sends are rejected at 95 %
                data = /usr/local/rocketmq/store
                # To do: storePathCommitLog = /usr/local/rocketmq/store/commitlog: a node stores all its data under storePathRootDir (data): remove this key
                max-message = 65536

                mode = single
                flush = async
                # checkTransactionMessageEnable = false: undecided transactions are always checked; see transaction-check-interval
                # enablePropertyFilter = true: SQL filters are always enabled
                message-delay-level = 1s 5s 10s 30s 1m

                # Only local programs can reach the node. For remote clients, set its address:
                # broker-listen = HOST:10911
                # namesrv-listen = HOST:9876
                """);
        var values = ServerConfig.of(loaded(file, directory), "c");
        assertThat(values.node().settings().retention().keep()).hasHours(120);
        assertThat(values.node().shards()).containsExactly("broker-a");
    }

    @Test
    void a_file_of_dledger_names_the_members(@TempDir Path directory) throws Exception {
        var file = converted("""
                brokerName = RaftNode00
                brokerRole = SYNC_MASTER
                enableDLegerCommitLog = true
                dLegerGroup = RaftNode00
                dLegerPeers = n0-127.0.0.1:24911;n1-127.0.0.1:24912;n2-127.0.0.1:24913
                dLegerSelfId = n1
                """);
        assertThat(file)
                .contains("# brokerRole = SYNC_MASTER: enableDLegerCommitLog determines the mode\n")
                .contains("mode = raft\n")
                .contains("members = n0@127.0.0.1:24911,n1@127.0.0.1:24912,n2@127.0.0.1:24913\nnode = n1\n")
                .doesNotContain("To do");
        assertThat(ServerConfig.of(loaded(file, directory), "c").node().members())
                .hasSize(3);
    }

    @Test
    void addresses_advertised_to_clients_are_listened_at(@TempDir Path directory) throws Exception {
        var file = converted("brokerIP1 = 10.0.0.1\nlistenPort = 10921\n");
        var values = ServerConfig.of(loaded(file, directory), "c");
        assertThat(values.listening().broker()).hasToString("0.0.0.0:10921");
        assertThat(values.node().own().broker()).hasToString("10.0.0.1:10921");
        assertThat(converted("listenPort = 9888\nkvConfigPath = /x\n")).contains("namesrv-listen = 0.0.0.0:9888");
    }

    @Test
    void what_cannot_be_read_is_left_to_decide() {
        assertThat(converted("fileReservedTime = soon\nbrokerNam = x\nretention = 1h\nfileReservedTime = 2\n"))
                .contains("# To do: fileReservedTime = soon: expected a duration")
                .contains("# To do: brokerNam = x: unknown key 'brokerNam', did you mean 'brokerName'?")
                .contains(
                        "retention = 1h\n# To do: fileReservedTime = 2: retention is already set to 1h above: keep only one");
    }

    @Test
    void a_file_in_another_character_set_is_rejected_with_what_to_do(@TempDir Path directory) throws Exception {
        var file = directory.resolve("broker.conf");
        Files.write(file, "# 磁盘\nbrokerName = broker-a\n".getBytes(Charset.forName("GBK")));
        assertThatThrownBy(() -> new ConfigCommand().convert(file, Optional.empty()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("broker.conf is not UTF-8: convert it first");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, 10.0.0.1:10921", "fd00::1, [fd00::1]:10921"})
    void a_bind_address_keeps_the_listen_port(String host, String address, @TempDir Path directory) throws Exception {
        var file = converted("brokerName = broker-a\nbindAddress = " + host + "\nlistenPort = 10921\n");

        assertThat(ServerConfig.of(loaded(file, directory), "c").listening().broker())
                .isEqualTo(Address.parse(address));
    }
}
