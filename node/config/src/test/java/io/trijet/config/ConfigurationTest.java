// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.text.Units;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.detector.DetectorConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationTest {
    private static Configuration file(String... namesAndValues) throws ConfigException {
        return Configuration.of("node.conf", map(namesAndValues), Map.of(), Map.of());
    }

    private static Map<String, String> map(String... namesAndValues) {
        var map = new HashMap<String, String>();
        for (int i = 0; i < namesAndValues.length; i += 2) map.put(namesAndValues[i], namesAndValues[i + 1]);
        return map;
    }

    private static ServerConfig server(String... namesAndValues) throws ConfigException {
        return ServerConfig.of(file(namesAndValues), "c1");
    }

    @Test
    void by_default_a_single_node_listens_on_loopback() throws Exception {
        var config = server();
        assertThat(config.node().mode()).isEqualTo(ReplicationMode.SINGLE);
        assertThat(config.node().self()).isEqualTo(new NodeId("n0"));
        assertThat(config.node().clusterId()).isEqualTo("c1");
        assertThat(config.listening().broker()).hasToString("127.0.0.1:10911");
        assertThat(config.listening().nameServer().orElseThrow()).hasToString("127.0.0.1:9876");
        assertThat(config.listening().http()).hasToString("127.0.0.1:8071");
        assertThat(config.node().settings().replication().flush()).isEqualTo(FlushMode.SYNC);
    }

    @Test
    @Tag("limit:voters")
    void a_new_cluster_has_at_most_nine_nodes() throws Exception {
        var ten = IntStream.range(0, 10)
                .mapToObj(i -> "n" + i + "@127.0.0.1:" + (20_912 + 1000 * i))
                .toList();

        assertThat(server("mode", "raft", "node", "n0", "members", String.join(",", ten.subList(0, 9)))
                        .node()
                        .members())
                .hasSize(9);
        assertThatThrownBy(() -> server("mode", "raft", "node", "n0", "members", String.join(",", ten)))
                .hasMessageContaining("formed with at most 9");
    }

    @Test
    void a_flag_wins_over_the_environment_the_environment_over_the_file_the_file_over_the_default() throws Exception {
        var file = map("retention", "1h", "cluster", "of-the-file", "node", "n1");
        var environment = map("TRIJET_RETENTION", "2h", "TRIJET_CLUSTER", "of-the-environment");
        var values = Configuration.of("node.conf", file, environment, map("retention", "3h"));
        assertThat(values.get(Keys.RETENTION)).isEqualTo(Duration.ofHours(3));
        assertThat(values.source(Keys.RETENTION)).isEqualTo("flag -D retention");
        assertThat(values.get(Keys.CLUSTER)).isEqualTo("of-the-environment");
        assertThat(values.source(Keys.CLUSTER)).isEqualTo("environment TRIJET_CLUSTER");
        assertThat(values.source(Keys.NODE)).isEqualTo("file node.conf node");
        assertThat(values.source(Keys.FLUSH)).isEqualTo("default");
    }

    /// Kubernetes sets this in each container beside a Service named `trijet-broker`.
    @Test
    void a_kubernetes_service_variable_that_is_named_like_a_key_is_ignored() throws Exception {
        var service = Map.of("TRIJET_BROKER_PORT", "tcp://10.0.0.11:10911");
        var values = Configuration.of("node.conf", map("broker-port", "10999"), service, Map.of());
        assertThat(values.get(Keys.LISTEN_PORT)).isEqualTo(10_999);
        assertThat(values.notes()).singleElement().asString().contains("TRIJET_BROKER_PORT", "ignored");
        assertThatThrownBy(
                        () -> Configuration.of("node.conf", Map.of(), Map.of("TRIJET_BROKER_PORT", "10911x"), Map.of()))
                .hasMessageContaining("expected a number");
    }

    /// As Kubernetes tells a pod its own.
    @Test
    void an_ipv6_address_for_clients_needs_no_brackets() throws Exception {
        var config = server("broker-host", "fd00::7", "broker-listen", "0.0.0.0:10911");
        assertThat(config.node().members().getFirst().broker()).hasToString("[fd00::7]:10911");
    }

    @Test
    void every_key_is_printed_with_its_value_and_source() throws Exception {
        var printed = file("brokerClusterName", "prod").print();
        assertThat(printed).containsPattern("cluster = prod +# file node.conf brokerClusterName");
        assertThat(printed.lines().count()).isEqualTo(Keys.all().size());
        assertThat(Configuration.reference()).contains("RocketMQ: brokerClusterName");
    }

    @ParameterizedTest
    @CsvSource({
        "brokerClusterName, prod, cluster, prod",
        "brokerRole, SYNC_MASTER, mode, sync",
        "brokerRole, ASYNC_MASTER, mode, single",
        "enableDLegerCommitLog, true, mode, raft",
        "brokerName, broker-x, groups, broker-x",
        "brokerName, eu/d, groups, eu/d",
        "flushDiskType, ASYNC_FLUSH, flush, async",
        "flushDiskType, SYNC_FLUSH, flush, sync",
        "storePathRootDir, /var/lib/x, data, /var/lib/x",
        "brokerIP1, 10.0.0.1, broker-host, 10.0.0.1",
        "mapedFileSizeCommitLog, 1048576, segment-size, 1048576",
        "fileReservedTime, 48, retention, 48h",
        "syncFlushTimeout, 2000, slave-timeout, 2000ms",
        "slaveTimeout, 2000, slave-timeout, 2000ms",
        "timerMaxDelaySec, 600, max-delay, 600s",
        "transactionTimeOut, 3000, transaction-timeout, 3000ms",
        "transactionCheckInterval, 9000, transaction-check-interval, 9000ms",
        "serverChannelMaxIdleTimeSeconds, 90, idle-timeout, 90s",
        "authenticationEnabled, true, authentication, enforcing",
        "authorizationEnabled, false, authentication, disabled",
        "autoCreateTopicEnable, false, auto-create-topics, false",
        "defaultTopicQueueNums, 4, topic-queues, 4",
        "listenPort, 20911, broker-port, 20911",
    })
    void rocketmq_key_names_are_accepted_as_aliases(String theirs, String value, String ours, String meaning)
            throws Exception {
        assertThat(file(theirs, value).print()).containsPattern("(?m)^" + ours + " = " + meaning + " +# file");
    }

    @Test
    void a_key_and_its_alias_with_different_values_are_rejected() throws Exception {
        assertThatThrownBy(() -> file("cluster", "a", "brokerClusterName", "b"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("both set cluster, keep only one");
        assertThat(file("cluster", "a", "brokerClusterName", "a").get(Keys.CLUSTER))
                .isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({
        "brokerClustrName, brokerClusterName",
        "Clster, cluster",
        "segmentsize, segment-size",
        "flushDiskTyp, flushDiskType",
    })
    void an_unknown_key_is_rejected_with_the_nearest_one(String typed, String meant) {
        assertThatThrownBy(() -> file(typed, "x"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("file node.conf: unknown key '" + typed + "', did you mean '" + meant + "'?");
    }

    @Test
    void an_unknown_key_without_a_similar_one_is_rejected_without_a_suggestion() {
        assertThatThrownBy(() -> file("warmMapedFileEnabled", "x"))
                .hasMessage("file node.conf: unknown key 'warmMapedFileEnabled'");
    }

    @Test
    void rocketmq_keys_without_effect_are_noted_as_ignored() throws Exception {
        assertThat(file("namesrvAddr", "x:9876", "deleteWhen", "04").notes())
                .hasSize(2)
                .allMatch(note -> note.contains("is ignored: "));
    }

    @Test
    void all_problems_are_reported_at_once() {
        assertThatThrownBy(() -> file("mode", "fast", "retention", "soon", "max-connections", "many", "flsh", "sync"))
                .hasMessageContaining("'fast' (mode): expected single, async, sync or raft")
                .hasMessageContaining("'soon' (retention): expected a duration")
                .hasMessageContaining("'many' (max-connections): expected a number")
                .hasMessageContaining("did you mean 'flush'?");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "4096, 4096",
        "64KiB, 65536",
        "64k, 65536",
        "16MiB, 16777216",
        "1.5MiB, 1572864",
        "1GiB, 1073741824"
    })
    void sizes_have_units(String text, long bytes) {
        assertThat(Units.bytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"500ms, 500", "2.5s, 2500", "10m, 600000", "72h, 259200000", "3d, 259200000"})
    void durations_have_units(String text, long millis) {
        assertThat(Units.duration(text)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @CsvSource({"''", "5", "-1s", "1 fortnight", "s", "1e3s", "99999999999999d"})
    void an_invalid_duration_is_rejected(String text) {
        assertThatThrownBy(() -> Units.duration(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a duration such as");
    }

    @Test
    void raft_timeouts_follow_the_election_timeout_keys() throws Exception {
        var standard = server("mode", "dledger", "members", "n0@127.0.0.1:10912");
        assertThat(standard.node().mode()).isEqualTo(ReplicationMode.RAFT);
        assertThat(standard.node().shards()).isEqualTo(ShardsByMode.of(ReplicationMode.RAFT));
        var replication = standard.node().settings().replication();
        assertThat(replication)
                .usingRecursiveComparison()
                .ignoringFields("shipping.copyBytesPerSecond")
                .isEqualTo(ReplicationConfig.defaults(FlushMode.SYNC));
        assertThat(replication.shipping().copyBytesPerSecond())
                .as("a part for each broker name")
                .isEqualTo((32 << 20) / 3);
        assertThat(standard.node().settings().detector()).isEqualTo(DetectorConfig.defaults());
        var quick = server("election-timeout-min", "300ms", "election-timeout-max", "450ms", "heartbeat", "50ms");
        var consensus = quick.node().settings().replication().elections().consensus();
        assertThat(consensus.minElectionNanos()).isEqualTo(300_000_000);
        assertThat(consensus.maxElectionNanos()).isEqualTo(450_000_000);
        assertThat(quick.node().settings().detector().down()).isEqualTo(Duration.ofMillis(400));
    }

    private static List<String> clientPorts(ServerConfig config) {
        return clientPorts(config, config.node().shards().size());
    }

    private static List<String> clientPorts(ServerConfig config, int shardCount) {
        return config.listening().more().stream()
                .filter(port -> port.shard() < shardCount)
                .map(port -> port.shard()
                        + (port.isOptional() ? " vip " : " ")
                        + port.listen().port())
                .toList();
    }

    @Test
    void each_shard_has_a_client_address_and_a_vip_channel() throws Exception {
        var config = server("mode", "raft", "members", "n0@127.0.0.1:10912,n1@127.0.0.1:10922");

        assertThat(config.node().shardAddresses()).extracting(Address::port).containsExactly(10_911, 11_011, 11_111);
        assertThat(clientPorts(config))
                .containsExactly("1 11011", "2 11111", "0 vip 10909", "1 vip 11009", "2 vip 11109");
    }

    @Test
    void a_later_shard_has_a_vip_channel_unless_a_member_on_the_same_machine_will_need_the_port() throws Exception {
        var members = "n0@127.0.0.1:10912,n1@127.0.0.1:10914";
        var first = server("mode", "raft", "members", members);
        var second = server("mode", "raft", "members", members, "node", "n1", "broker-listen", "127.0.0.1:10913");

        assertThat(clientPorts(first, 5)).endsWith("3 vip 11209", "4 vip 11309");
        assertThat(clientPorts(second, 5)).containsExactly("1 11013", "2 11113");
    }

    @Test
    void ports_of_shards_are_chosen_with_one_key() throws Exception {
        var members = "n0@127.0.0.1:10912";
        var chosen = server("mode", "raft", "members", members, "group-ports", "21000, 22000", "vip-channel", "false");
        assertThat(clientPorts(chosen)).containsExactly("1 21000", "2 22000");
        var none = server("mode", "raft", "members", members, "group-ports", "none");
        assertThat(none.node().shardAddresses()).isEmpty();
        assertThat(clientPorts(none)).containsExactly("0 vip 10909");
    }

    /// Clients that use the VIP channel go 2 ports below the one they are told, whoever listens there.
    @ParameterizedTest
    @CsvSource({"10913, 11111", "11011, 11013", "11013, 11011", "10919, 11111", "10923, 11111"})
    void shard_ports_that_collide_with_a_vip_channel_are_rejected(int second, int third) {
        var members = "n0@127.0.0.1:10912,n1@127.0.0.1:10922";
        var ports = second + "," + third;
        for (var vip : new String[] {"true", "false"})
            assertThatThrownBy(
                            () -> server("mode", "raft", "members", members, "group-ports", ports, "vip-channel", vip))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("not 2 apart, such as group-ports = 11011,11111");
    }

    /// A node that takes another broker name with its next start could not open them.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "21000,22000,21000 | lists a port twice",
                "21000,22000,10911 | lists a port twice, or the port of broker-listen",
                "21000,22000,22002 | not 2 apart"
            })
    void ports_for_broker_names_that_come_later_are_checked_too(String ports, String sentence) {
        assertThatThrownBy(() -> server("mode", "raft", "members", "n0@127.0.0.1:10912", "group-ports", ports))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(sentence);
    }

    /// An earlier configuration on one machine may use the ports that would be the groups'.
    @Test
    void ports_of_members_on_the_same_machine_are_left_to_them() throws Exception {
        var members = "n0@127.0.0.1:10912,n1@127.0.0.1:11012,n2@127.0.0.1:10914";
        assertThat(clientPorts(server("mode", "raft", "members", members))).containsExactly("0 vip 10909");
        assertThat(server("mode", "raft", "members", members, "node", "n2", "broker-listen", "127.0.0.1:10913")
                        .listening()
                        .more())
                .noneMatch(port -> port.listen().port() == 10_911);
    }

    @Test
    void three_members_know_each_other_by_number_and_address() throws Exception {
        var members = "n0@127.0.0.1:10912,n1@127.0.0.1:10922,n2@127.0.0.1:10932";
        var config = server("mode", "sync", "node", "n1", "members", members, "broker-listen", "127.0.0.1:10921");
        assertThat(config.node().numberOf(new NodeId("n2"))).isEqualTo(2);
        assertThat(config.node().member(new NodeId("n0")).broker()).hasToString("127.0.0.1:10911");
        assertThat(config.node().member(new NodeId("n1")).broker()).hasToString("127.0.0.1:10921");
        assertThat(config.memberAddresses().listen()).hasToString("127.0.0.1:10922");
    }

    @Test
    void a_node_outside_the_member_list_takes_its_address_from_member_address() throws Exception {
        var members = "n0@127.0.0.1:10912,n1@127.0.0.1:10922,n2@127.0.0.1:10932";
        var config = server(
                "mode",
                "raft",
                "node",
                "n3",
                "members",
                members,
                "member-address",
                "127.0.0.1:10942",
                "broker-listen",
                "127.0.0.1:10941");
        assertThat(config.node().numberOf(new NodeId("n3")))
                .as("behind the others")
                .isEqualTo(3);
        assertThat(config.memberAddresses().listen()).hasToString("127.0.0.1:10942");
        var known = server("mode", "raft", "node", "n1", "members", members, "member-address", "127.0.0.1:1");
        assertThat(known.memberAddresses().listen()).as("members has it").hasToString("127.0.0.1:10922");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mode | sync | mode SYNC needs members",
                "members | n1@127.0.0.1:1,n2@127.0.0.1:2 | node n0 (default) is not one of members [n1, n2]",
                "members | n0@10.1.1.1:10912 | is 10.1.1.1:10912, which is not a loopback address",
                "broker-listen | 0.0.0.0:10911 | set broker-host",
                "broker-listen | 127.0.0.1:0 | broker-listen needs a port",
                "group-ports | 1,x | expected a number",
                "members | n0@127.0.0.1:1,n0@127.0.0.1:2 | node n0 is listed twice",
                "members | n0=127.0.0.1:1 | expected node@host:port",
                "groups | broker-a,broker-b | allows one broker name",
                "mode | raft | mode RAFT needs members",
                "enableDLegerCommitLog | false | remove it, and set mode",
                "election-timeout-min | 299ms | at least 3 heartbeats of 100ms, was 299ms",
                "election-timeout-max | 899ms | at least 1.5 times election-timeout-min 600ms, was 899ms",
                "heartbeat | 501ms | heartbeat must be 10ms to 500ms",
                "heartbeat | 9ms | heartbeat must be 10ms to 500ms",
                "slave-timeout | 6s | slave-timeout must be above 0",
                "secret-file | /nowhere/secret | secret-file cannot be used",
                "loops | 0 | loops must be 1 to 64",
                "frame-limit | 2GiB | frame-limit must be at most 2147483647 bytes",
                "max-message | 2GiB | max-message must be at most 2147483647 bytes",
                "outbound-pause | 2GiB | outbound-pause must be at most 2147483647 bytes",
            })
    void inconsistent_settings_are_rejected_with_an_explanation(String key, String value, String sentence) {
        assertThatThrownBy(() -> server(key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(sentence);
    }

    @Test
    void a_secret_that_others_can_read_or_that_is_short_is_rejected(@TempDir Path directory) throws Exception {
        var file = directory.resolve("secret");
        Files.writeString(file, "0123456789abcdef\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThatThrownBy(() -> server("secret-file", file.toString()))
                .hasMessageContaining("accessible to other users (GROUP_READ): run chmod 600");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(server("secret-file", file.toString()).memberAddresses().secret())
                .isPresent();
        Files.writeString(file, "0123456789abcde\n");
        assertThatThrownBy(() -> server("secret-file", file.toString()))
                .hasMessageContaining("has 15 bytes, but at least 16 are required");
    }

    @Test
    void the_error_for_a_missing_secret_file_explains_how_to_create_it() {
        assertThatThrownBy(() -> server("secret-file", "/nowhere/secret"))
                .hasMessageContaining(
                        "secret file /nowhere/secret does not exist: create it once with 'openssl rand -hex 32'");
    }

    @Test
    void a_missing_file_is_reported_by_name() {
        assertThatThrownBy(() -> Configuration.load(Path.of("/nowhere/node.conf"), Map.of(), Map.of()))
                .hasMessage("configuration file does not exist: /nowhere/node.conf");
    }

    @Test
    void brokers_that_share_an_address_are_not_registered_elsewhere() throws Exception {
        var members = "n0@127.0.0.1:20002,n1@127.0.0.1:20012,n2@127.0.0.1:20022";
        var several = server("mode", "raft", "members", members, "register-with", "10.0.0.8:9876; 10.0.0.9:9876");
        assertThat(several.registration().nameServers()).hasToString("[10.0.0.8:9876, 10.0.0.9:9876]");
        assertThatThrownBy(() -> server(
                        "mode", "raft", "members", members, "register-with", "10.0.0.8:9876", "group-ports", "none"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("set group-ports to free ports");
        assertThat(server("register-with", "10.0.0.8:9876").registration().nameServers())
                .hasSize(1);
    }
}
