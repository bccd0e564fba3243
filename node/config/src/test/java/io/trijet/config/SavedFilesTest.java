// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Configuration files as people and their editors save them, and as they bring them from RocketMQ.
class SavedFilesTest {
    private static final String HOME = System.getProperty("user.home");

    @TempDir
    Path directory;

    private Configuration saved(String text, Charset charset) throws IOException, ConfigException {
        var file = directory.resolve("node.conf");
        Files.write(file, text.getBytes(charset));
        return Configuration.load(file, Map.of(), Map.of());
    }

    private Configuration saved(String text) throws IOException, ConfigException {
        return saved(text, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void unicode_is_read_with_and_without_a_byte_order_mark(String charset) throws Exception {
        for (var mark : new String[] {"", "\uFEFF"}) {
            var values = saved(mark + "node = n7\r\ncluster = x\r\n# größer\r\n", Charset.forName(charset));
            assertThat(values.get(Keys.NODE)).isEqualTo(new NodeId("n7"));
            assertThat(values.get(Keys.CLUSTER)).isEqualTo("x");
        }
    }

    @Test
    void another_character_set_is_rejected_by_name_unless_it_is_in_a_comment() throws Exception {
        assertThat(saved("# gr\u00f6\u00dfer\nnode = n7\n", StandardCharsets.ISO_8859_1)
                        .get(Keys.NODE))
                .isEqualTo(new NodeId("n7"));
        assertThatThrownBy(() -> saved("data = /gr\u00f6\u00dfer\n", StandardCharsets.ISO_8859_1))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("node.conf: the line with 'data' is not valid UTF-8: save the file as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"/var/lib/x\" | /var/lib/x",
                "'/var/lib/x' | /var/lib/x",
                "\"/var/lib/x\"  # the big disk | /var/lib/x",
                "\"/var/lib/x #1\" | /var/lib/x #1",
                "/var/lib/x   # the log | /var/lib/x",
                "/var/lib/x #the log, see /var/log | /var/lib/x",
                "/var/lib/x#1 | /var/lib/x#1",
                "\u00a0/var/lib/x | /var/lib/x",
                "~/x | HOME/x",
                "${user.home}/store | HOME/store",
                "${HOME}/store | HOME/store",
            })
    void a_path_is_normalized_the_same_way_for_every_path_key(String written, String meant) throws Exception {
        var path = Path.of(meant.replace("HOME", HOME));
        assertThat(saved("data = " + written + "\n").get(Keys.DATA)).isEqualTo(path);
        assertThat(saved("storePathRootDir=" + written + "\n").get(Keys.DATA)).isEqualTo(path);
        assertThat(saved("secret-file = " + written + "\n").get(Keys.SECRET_FILE))
                .contains(path);
    }

    @Test
    void a_path_that_cannot_be_understood_is_rejected_with_its_key() throws Exception {
        var disk = Files.createDirectory(directory.resolve("disk #2"));
        assertThatThrownBy(() -> saved("data = " + disk + "/trijet\n"))
                .hasMessageContaining(
                        "node.conf data = '" + disk + "/trijet' (data): the text after '#' may be a comment");
        assertThatThrownBy(() -> saved("storePathRootDir = ${DISK}/x\n"))
                .hasMessageContaining("storePathRootDir = '${DISK}/x'")
                .hasMessageContaining("${DISK} is not expanded here");
    }

    @Test
    void a_section_header_is_rejected_with_an_explanation() {
        assertThatThrownBy(() -> saved("[trijet]\nnode = n1\n"))
                .hasMessageEndingWith(
                        "node.conf: '[trijet]' is a section header, which this format does not support: delete the line");
    }

    /// Earlier versions took every path as it was written, and the data lies there.
    @ParameterizedTest
    @ValueSource(strings = {"disk #1", "\"disk\"", "${user.home}"})
    void an_existing_directory_with_an_unusual_name_is_taken_literally(String name) throws Exception {
        var data = Files.createDirectory(directory.resolve(name));
        assertThat(saved("data = " + data + "\n").get(Keys.DATA)).isEqualTo(data);
    }

    @Test
    void a_trailing_comment_is_not_part_of_the_value() throws Exception {
        var values = saved("""
                flush = async # fast
                retention=48h\t# two days
                broker-host = # none
                mode='raft'
                members = n0@127.0.0.1:10912
                """);
        assertThat(values.get(Keys.FLUSH)).isEqualTo(FlushMode.ASYNC);
        assertThat(values.get(Keys.RETENTION)).hasHours(48);
        assertThat(values.get(Keys.BROKER_HOST)).isEmpty();
        assertThat(values.get(Keys.MODE)).isEqualTo(ReplicationMode.RAFT);
    }

    @Test
    void a_key_that_is_set_twice_is_rejected_unless_it_is_set_to_the_same() throws Exception {
        assertThatThrownBy(() -> saved("node = n1\ncluster = x\nnode = n2\n"))
                .hasMessageEndingWith("node.conf: node is set twice, to 'n1' and to 'n2': keep one");
        assertThatThrownBy(() -> saved("node = n1\nNODE = n2\n")).hasMessageContaining("node is set twice");
        assertThat(saved("node = n1\nnode = n1\n").get(Keys.NODE)).isEqualTo(new NodeId("n1"));
    }

    @Test
    void letter_case_does_not_matter_and_yes_is_true() throws Exception {
        var values = saved("""
                NODE = n1
                Flush = ASYNC
                vip-channel = Off
                autocreatetopicenable = FALSE
                auto-create-groups = yes
                """);
        assertThat(values.get(Keys.NODE)).isEqualTo(new NodeId("n1"));
        assertThat(values.get(Keys.FLUSH)).isEqualTo(FlushMode.ASYNC);
        assertThat(values.get(Keys.VIP_CHANNEL)).isFalse();
        assertThat(values.get(Keys.AUTO_CREATE_TOPICS)).isFalse();
        assertThat(values.get(Keys.AUTO_CREATE_GROUPS)).isTrue();
    }

    private static final String BROKER = """
            brokerClusterName = DefaultCluster
            brokerName = broker-a
            brokerId = 0
            deleteWhen = 04
            fileReservedTime = 48
            flushDiskType = ASYNC_FLUSH
            namesrvAddr = 127.0.0.1:9876
            """;

    @Test
    void the_config_of_a_rocketmq_broker_without_slaves_is_accepted_unchanged() throws Exception {
        var values = saved(BROKER + "brokerRole = ASYNC_MASTER\nstorePathRootDir = ${user.home}/store\n");
        var config = ServerConfig.of(values, "c1");
        assertThat(config.node().mode()).isEqualTo(ReplicationMode.SINGLE);
        assertThat(config.node().shards()).containsExactly("broker-a");
        assertThat(config.data()).isEqualTo(Path.of(HOME, "store"));
        assertThat(values.print()).contains("# file ").contains("brokerId is ignored: ");
        var members = "members = n0@127.0.0.1:10912,n1@127.0.0.1:10922\n";
        assertThat(saved(BROKER + "brokerRole = ASYNC_MASTER\n" + members).get(Keys.MODE))
                .isEqualTo(ReplicationMode.ASYNC);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "brokerRole = SYNC_MASTER | mode SYNC needs members | brokerRole; a standalone node uses mode single",
                "brokerRole = SLAVE | brokerRole = 'SLAVE' (mode): expected ASYNC_MASTER or SYNC_MASTER | set mode",
                "enableDLegerCommitLog = true | mode RAFT needs members | enableDLegerCommitLog",
                "dLegerPeers = n0-127.0.0.1:40911;n1-127.0.0.1:40912 | dLegerPeers: write members ="
                        + " n0@127.0.0.1:40911,n1@127.0.0.1:40912 | and set brokers",
                "dLegerSelfId = n0 | dLegerSelfId: write node = n0 | instead",
                "dLegerGroup = broker-a | dLegerGroup: write brokerName = broker-a | instead",
                "storePathCommitLog = /x/commitlog | storePathCommitLog: a node stores all its data | remove this key",
                "enableControllerMode = true | enableControllerMode: the nodes elect their own leader | mode = raft",
                "controllerAddr = 127.0.0.1:9878 | controllerAddr: the nodes elect their own leader | mode = raft",
                "enableAcl = true | enableAcl: RocketMQ 4's plain_acl.yml is not read | set authentication = enforcing",
            })
    void an_unsupported_broker_role_is_rejected_with_advice(String line, String rejection, String advice) {
        assertThatThrownBy(() -> ServerConfig.of(saved(BROKER + line + "\n"), "c1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(rejection)
                .hasMessageContaining(advice);
    }

    @Test
    void a_host_name_is_looked_up_when_the_configuration_is_read() throws Exception {
        var values = saved("broker-host = LocalHost\nbroker-listen = 0.0.0.0:10911\n");
        var config = ServerConfig.of(values, "c1").node();
        assertThat(config.member(config.self()).broker()).hasToString("127.0.0.1:10911");
    }

    /// No name server is asked for a name with an empty label.
    @ParameterizedTest
    @ValueSource(strings = {"broker-host = mq1..invalid", "broker-listen = mq1..invalid:10911"})
    void a_host_name_that_nobody_knows_is_rejected_with_its_key(String line) {
        assertThatThrownBy(() -> ServerConfig.of(saved(line + "\n"), "c1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("node.conf " + line.substring(0, line.indexOf(' ')) + ": ")
                .hasMessageContaining("cannot resolve the host 'mq1..invalid'");
    }

    @Test
    void a_default_loopback_client_address_is_rejected_if_members_are_remote() throws Exception {
        var secret = directory.resolve("secret");
        Files.writeString(secret, "0123456789abcdef\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        var text = "mode = raft\nmembers = n0@10.0.0.1:10912,n1@10.0.0.2:10912\nsecret-file = " + secret + "\n";
        assertThatThrownBy(() -> ServerConfig.of(saved(text), "c1"))
                .hasMessageContaining(
                        "the advertised address 127.0.0.1:10911 (default) is reachable only from this machine,"
                                + " but member n1 is at 10.0.0.2:10912: set broker-listen");
        var meant = ServerConfig.of(saved(text + "broker-host = 127.0.0.1\n"), "c1");
        assertThat(meant.node().shards()).hasSize(3);
    }

    /// Each address of this machine that others reach is tried as that of a member.
    @Test
    void a_node_finds_itself_in_the_member_list_by_its_local_address() throws Exception {
        var secret = directory.resolve("secret");
        Files.writeString(secret, "0123456789abcdef\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        for (var network : NetworkInterface.networkInterfaces().toList()) {
            for (var ip : network.inetAddresses()
                    .filter(Inet4Address.class::isInstance)
                    .toList()) {
                if (ip.isLoopbackAddress()) continue;
                var own = ip.getHostAddress();
                var values = saved("mode = raft\nsecret-file = " + secret + "\nmembers = mq1@203.0.113.1:10912,mq2@"
                        + own + ":20912,mq3@203.0.113.3:10912\n");
                var config = ServerConfig.of(values, "c1");
                assertThat(config.node().self()).isEqualTo(new NodeId("mq2"));
                assertThat(config.listening().broker()).hasToString(own + ":20911");
                assertThat(config.listening().nameServer().orElseThrow()).hasToString(own + ":9876");
                assertThat(values.source(Keys.NODE)).isEqualTo("its address in members");
            }
        }
    }

    @Test
    void the_local_member_is_found_only_if_exactly_one_address_matches() throws Exception {
        var members = saved("members = a@10.0.0.1:1,b@10.0.0.2:1,c@10.0.0.2:2\nnode = a\n")
                .get(Keys.MEMBERS);
        assertThat(LocalMember.of(members, "10.0.0.1"::equals))
                .hasValueSatisfying(own -> assertThat(own.getKey()).isEqualTo(new NodeId("a")));
        assertThat(LocalMember.of(members, "10.0.0.2"::equals)).isEmpty();
        assertThat(LocalMember.of(members, "10.0.0.3"::equals)).isEmpty();
    }
}
