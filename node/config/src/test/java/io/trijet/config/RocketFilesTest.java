// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.Limit;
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
import java.util.TreeSet;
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
                # diskMaxUsedSpaceRatio = 88: the oldest segments may be deleted early at disk-delete-percent (85), and sends are rejected at disk-reject-percent (95)
                data = /usr/local/rocketmq/store
                # To do: storePathCommitLog = /usr/local/rocketmq/store/commitlog: a node stores all its data under storePathRootDir (data): remove this key
                max-message = 65536

                mode = single
                flush = async
                # checkTransactionMessageEnable = false: undecided transactions are always checked; see transaction-check-interval
                # enablePropertyFilter = true: SQL filters are always enabled
                message-delay-level = 1s 5s 10s 30s 1m

                # To do: if this master has slaves, change mode to async and set these keys, which a slave's converted file explains
                #   members = n0@HOST0:10912,n1@HOST1:10912
                #   node = NAME
                #   secret-file = SECRET_FILE

                # To do: if RocketMQ uses the directory in data, choose another: a node cannot read RocketMQ's store

                # To do: set the address at which clients reach this node, and remove broker-port
                #   broker-listen = HOST:10911
                #   namesrv-listen = HOST:9876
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
                .contains("#   brokers = n0@127.0.0.1:PORT0,", "# To do: if nodes share a machine")
                .doesNotContain("secret-file");
        assertThat(ServerConfig.of(loaded(file, directory), "c").node().members())
                .hasSize(3);
    }

    @Test
    void a_converted_file_listens_on_all_interfaces_and_advertises_the_broker_ip(@TempDir Path directory)
            throws Exception {
        var file = converted("brokerIP1 = 10.0.0.1\nlistenPort = 10921\n");
        var values = ServerConfig.of(loaded(file, directory), "c");
        assertThat(values.listening().broker()).hasToString("0.0.0.0:10921");
        assertThat(values.node().own().broker()).hasToString("10.0.0.1:10921");
        assertThat(converted("listenPort = 9888\nkvConfigPath = /x\n")).contains("namesrv-listen = 0.0.0.0:9888");
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 1048576, 1000, 1048576, 0",
        "1024, 8388608, 1024, 8388608, 0",
        "1025, 8388609, 1024, 8388608, 2",
        "0, 1024 * 256, 32, 262144, 2",
        "-1, 99999999999999999999, 32, 262144, 2"
    })
    void a_node_starts_with_any_value_of_rocketmqs_pull_limits(
            String count, String bytes, long usedCount, long usedBytes, int noteCount, @TempDir Path directory)
            throws Exception {
        var original = "maxTransferCountOnMessageInMemory=" + count + "\nmaxTransferBytesOnMessageInMemory=" + bytes;

        for (var text : List.of(original, converted(original))) {
            var limits = ServerConfig.of(loaded(text, directory), "c").node().limits();
            assertThat(limits.get(Limit.MAX_PULL_MESSAGES)).isEqualTo(usedCount);
            assertThat(limits.get(Limit.MAX_PULL_BYTES)).isEqualTo(usedBytes);
        }
        assertThat(loaded(original, directory).notes()).hasSize(noteCount);
        assertThat(converted(original).lines())
                .filteredOn(line -> line.startsWith(ConvertedFile.TO_DO))
                .hasSize(noteCount);
    }

    @Test
    void a_pull_limit_above_its_maximum_is_rejected_under_its_own_name_and_while_running(@TempDir Path directory)
            throws Exception {
        for (var text : List.of("max-pull-messages = 1025", "max-pull-bytes = 8388609"))
            assertThatThrownBy(() -> ServerConfig.of(loaded(text, directory), "c"))
                    .hasMessageContaining("must be 1 to");
        assertThat(LiveKeys.values(Map.of("maxTransferCountOnMessageInMemory", "1024")))
                .containsEntry("max-pull-messages", "1024");
        assertThatThrownBy(() -> LiveKeys.values(Map.of("maxTransferCountOnMessageInMemory", "1025")))
                .hasMessageContaining("limited to 1024");
    }

    @ParameterizedTest
    @CsvSource({
        "defaultMessageRequestMode, PULL, POP",
        "useServerSideResetOffset, TRUE, false",
        "priorityOrderAsc, true # as usual, false",
        "cleanFileForciblyEnable, true, false",
        "diskSpaceWarningLevelRatio, 95, 80",
        "authenticationWhitelist, '', 10",
        "enableLmq, false, true"
    })
    void an_ignored_value_that_changes_behaviour_is_a_to_do_and_still_starts_a_node(
            String key, String harmless, String other, @TempDir Path directory) throws Exception {
        assertThat(converted(key + "=" + harmless)).doesNotContain("To do");
        assertThat(converted(key + "=" + other)).startsWith("# To do: " + key + " = " + other + ": ");
        assertThat(loaded(key + "=" + other, directory).notes())
                .singleElement()
                .asString()
                .contains("is ignored");
    }

    @Test
    void an_extreme_value_of_any_key_converts_to_a_file_that_a_node_accepts(@TempDir Path directory) throws Exception {
        var keys = new TreeSet<>(keysOfRocketMq());
        keys.removeIf(key -> RocketKeys.treatment(key, "?").orElse(null) instanceof RocketKeys.Treatment.Ignored);
        // A node would try to resolve these values as host names.
        keys.removeAll(List.of("brokerIP1", "bindAddress"));
        for (var key : keys) {
            for (var value : List.of("", "0", "-1", "false", "2000000000", "a\\nb")) {
                var file = converted("brokerId=0\n" + key + "=" + value);
                assertThatCode(() -> ServerConfig.of(loaded(file, directory), "c"))
                        .as(file)
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void an_invalid_unknown_or_conflicting_key_becomes_a_to_do() {
        assertThat(converted("timerMaxDelaySec = soon\nbrokerNam = x\nretention = 1h\nfileReservedTime = 2\n"))
                .contains("# To do: timerMaxDelaySec = soon: expected a duration")
                .contains("# To do: brokerNam = (omitted): unknown key 'brokerNam', did you mean 'brokerName'?")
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
