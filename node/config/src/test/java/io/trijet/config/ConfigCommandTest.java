// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `config convert` as an operator uses it: convert, do the "To do" lines, and start a node.
final class ConfigCommandTest {
    private static final String BROKER = "brokerClusterName=shop\nbrokerName=broker-a\nlistenPort=30911\n";
    private static final String DLEDGER = """
            enableDLegerCommitLog=true
            dLegerGroup=other
            dLegerSelfId=n1
            dLegerPeers=n0-192.0.2.10:40911;n1-192.0.2.11:40911;n2-192.0.2.12:40911;
            """;

    @TempDir
    private Path directory;

    private Path convert(byte[] content, String permissions) throws Exception {
        var original = Files.write(Files.createTempFile(directory, "broker", ".conf"), content);
        Files.setPosixFilePermissions(original, PosixFilePermissions.fromString(permissions));
        var output = Path.of(original + ".new");
        assertThat(new ConfigCommand().convert(original, Optional.of(output))).isZero();
        return output;
    }

    private Path convert(String text) throws Exception {
        return convert(text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }

    private String privateFile(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "private", ""), content)
                .toString();
    }

    /// Does what the file says for the node n1, and loads the result as `trijet server` does.
    private ServerConfig finish(Path file, boolean isAsync) throws Exception {
        var text = Files.readString(file);
        if (isAsync && text.contains("change mode to async")) text = text.replaceAll("(?m)^mode = .*", "mode = async");
        Files.writeString(
                file,
                text.replace("\n#   ", "\n")
                        .replaceAll("HOST(\\d)", "192.0.2.1$1")
                        .replace("HOST", "192.0.2.11")
                        .replace("NAME", "n1")
                        .replace("SECRET_FILE", privateFile("0f3a9c".repeat(11)))
                        .replace("USER_FILE", privateFile("accessKey: admin\nsecretKey: 7be1c04d92aa\n")));
        return ServerConfig.of(Configuration.load(file, Map.of(), Map.of()), "c");
    }

    @ParameterizedTest
    @CsvSource({
        "brokerRole=SYNC_MASTER, SYNC, 2",
        "brokerRole=SYNC_MASTER enableDLegerCommitLog=false dLegerPeers=n0-old:1 enableControllerMode=false, SYNC, 2",
        "brokerRole=SYNC_MASTER syncFlushTimeout=15000 maxMessageSize=33554432 authenticationEnabled=true, SYNC, 2",
        "brokerRole=ASYNC_MASTER, ASYNC, 2",
        "brokerRole=SLAVE brokerId=1, SYNC, 2",
        "brokerRole=SLAVE haMasterAddress=192.0.2.10:30912, ASYNC, 2",
        "DLEDGER brokerRole=SLAVE, RAFT, 3",
        "enableDLegerCommitLog=true, RAFT, 3",
        "brokerRole=SLAVE enableControllerMode=true controllerAddr=192.0.2.9:9878 allAckInSyncStateSet=true, RAFT, 3",
        "enableControllerMode=true brokerRole=ASYNC_MASTER, RAFT, 3"
    })
    void each_kind_of_broker_becomes_a_reachable_member(String settings, ReplicationMode mode, int count)
            throws Exception {
        for (var address : List.of("", "brokerIP1=\n", "brokerIP1=192.0.2.11\n", "bindAddress=0.0.0.0\n")) {
            var file = convert(BROKER + address + settings.replace(' ', '\n').replace("DLEDGER", DLEDGER));

            var config = finish(file, mode == ReplicationMode.ASYNC);

            assertThat(config.node().mode()).isEqualTo(mode);
            assertThat(config.node().shards()).containsExactly("broker-a");
            assertThat(config.node().members())
                    .map(member -> member.broker().toString())
                    .isEqualTo(List.of("192.0.2.10:30911", "192.0.2.11:30911", "192.0.2.12:30911")
                            .subList(0, count));
            assertThat(List.of(
                            config.listening().broker(),
                            config.listening().nameServer().orElseThrow()))
                    .noneMatch(HostNames::isLoopback);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"hunter2\"}",
                "INNERCLIENTAUTHENTICATIONCREDENTIALS : {\"accessKey\":\"a\", \\\n  \"secretKey\":\"hunter2\"}",
                "initAuthenticationUser={\n  \"password\":\n  \"hunter2\"\n}",
                "tls.server.keyPassword=hunter2\ntls.server.keyPassword=other",
                "tls.client.keyPassword=\nhunter2==",
                "metricsGrpcExporterHeader=Authorization:hunter2",
                "metricsGrpcExporterTarget=https://me:hunter2@collector",
                "socksProxyConfig={\"0.0.0.0/0\":{\"password\":\"hunter2\"}}",
                "objectStoreSecretKey=hunter2",
                "brokerIP1=192.0.2.1\\\ntls.server.keyPassword=hunter2",
                "brokerId=0 # password=hunter2",
                "#tls.server.keyPassword=hunter2",
                "! hunter2 is the password",
                "# 密码 hunter2"
            })
    void a_secret_is_omitted_and_the_file_is_private(String text) throws Exception {
        var file = convert(text);

        assertThat(Files.readString(file)).contains("(omitted").doesNotContain("hunter2");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void without_secrets_the_file_is_private_only_if_the_original_is() throws Exception {
        var usual = Files.getPosixFilePermissions(Files.createFile(directory.resolve("usual")));
        var ofProtected = convert(BROKER.getBytes(StandardCharsets.UTF_8), "r--r-----");

        assertThat(Files.getPosixFilePermissions(convert(BROKER))).isEqualTo(usual);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(ofProtected)))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @CsvSource({"bindAddress, 192.0.2.11:30911", "brokerIP1, 0.0.0.0:30911"})
    void the_converted_file_sets_the_client_port_in_exactly_one_key(String key, String address) throws Exception {
        assertThat(Files.readAllLines(convert(BROKER + key + "=192.0.2.11")))
                .filteredOn(line -> line.matches("broker-(listen|port) .*"))
                .containsExactly("broker-listen = " + address);
    }

    @Test
    void nodes_on_one_machine_are_asked_for_their_own_client_ports() throws Exception {
        assertThat(convert("brokerRole=SLAVE"))
                .content()
                .containsPattern("share a machine.*broker-listen.*broker-port");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_converted_file_has_one_to_do_for_the_first_user(boolean isEnabled) throws Exception {
        assertThat(Files.readAllLines(convert("initAuthenticationUser={}\nauthenticationEnabled=" + isEnabled)))
                .filteredOn(line -> line.startsWith(ConvertedFile.TO_DO))
                .singleElement()
                .asString()
                .contains("accessKey: name");
    }

    @ParameterizedTest
    @CsvSource({"32, '', false", "33, '', true", "2000, 262144, true", "1000, 262145, false"})
    void raising_only_the_count_of_a_pull_is_a_to_do(int count, String bytes, boolean isToDo) throws Exception {
        var file =
                convert("maxTransferCountOnMessageInMemory=" + count + "\nmaxTransferBytesOnMessageInMemory=" + bytes);

        assertThat(Files.readString(file).contains("# To do: max-pull-bytes ends a pull at 256KiB"))
                .isEqualTo(isToDo);
    }

    @Test
    void incomplete_security_settings_stay_switched_on() throws Exception {
        assertThat(convert("authorizationEnabled=false\nauthenticationEnabled=true"))
                .content()
                .contains("# To do: authorizationEnabled = false", "\nauthentication = enforcing\n");
        assertThat(convert("tls.server.mode=enforcing\ntls.server.keyPath=/run/secrets/key"))
                .content()
                .startsWith("tls = enforcing\ntls-key = /run/secrets/key\n")
                .contains("# To do: tls-certificate and tls-key");
    }

    @Test
    void a_value_is_judged_together_with_the_lines_after_it() throws Exception {
        assertThat(convert("fileReservedTime=1\nfileReservedTime=48"))
                .content()
                .contains("\nretention = 48h\n")
                .doesNotContain("To do");
        assertThat(convert("maxMessageSize=17000000")).content().startsWith("# To do: maxMessageSize");
        assertThat(convert("maxMessageSize=17000000\nframe-limit=32MiB"))
                .content()
                .doesNotContain("To do");
    }

    @Test
    void the_result_does_not_depend_on_how_the_file_was_saved() throws Exception {
        var text = BROKER + DLEDGER + "priorityOrderAsc=false\n";
        var expected = Files.readString(convert(text));

        for (var saved : List.of(
                "\uFEFF" + text.replace("\n", " \r\n"),
                text.replace("\n", " # why\n"),
                text.replaceAll("=(.*)", " : \"$1\""),
                "<!--\n  Licensed to you\n  -->\n" + text))
            assertThat(convert(saved)).hasContent(expected);
        assertThat(convert(text.getBytes(StandardCharsets.UTF_16), "rw-r--r--")).hasContent(expected);
    }

    @Test
    void the_escapes_in_a_windows_path_do_not_break_lines() throws Exception {
        var file = convert("storePathRootDir=D:\\rocketmq\nstorePathCommitLog=D:\\new\\log");

        assertThat(Files.readAllLines(file)).allMatch(line -> line.isEmpty() || line.startsWith("# "));
        assertThat(file).content().startsWith("# To do: storePathRootDir");
    }
}
