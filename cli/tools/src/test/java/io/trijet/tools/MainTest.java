// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.access.SuperUserFile;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return CommandLineProgram.parserOf(new Main())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    /// A port where nobody listens, for now.
    private static int closedPort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "send", "consume", "promote", "verify", "topic", "group"})
    void every_command_explains_itself(String command) {
        assertThat(run(command, "--help")).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).contains("Usage: trijet " + command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic describe x", "group reset g", "user delet u", "promote n1 --accept", "remove"})
    void a_typing_error_gets_the_usage_and_no_guess(String line) {
        assertThat(run(line.split(" ", -1))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("Usage: trijet").doesNotContain("Did you mean", "Possible solutions");
    }

    @Test
    void a_placeholder_in_a_file_is_not_given_to_a_user(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("secret"), "${ANN_SECRET}\n");
        assertThat(run("user", "create", "ann", "--secret-file=" + file, "--namesrv=127.0.0.1:" + closedPort()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("placeholder");
    }

    @Test
    void what_begins_with_an_at_sign_is_no_file_of_arguments(@TempDir Path directory) throws Exception {
        var text = "@" + Files.writeString(directory.resolve("hello"), "something else --count=3");
        var parsed = CommandLineProgram.parserOf(new Main())
                .parseArgs("send", "--topic", "T", "--body", text, "--keys", text, "--tags", "@@home")
                .subcommand();
        assertThat(parsed.matchedOption("--body").originalStringValues()).containsExactly(text);
        assertThat(parsed.matchedOption("--keys").originalStringValues()).containsExactly(text);
        assertThat(parsed.matchedOption("--tags").originalStringValues()).containsExactly("@@home");
    }

    /// The package has no lab.
    @ParameterizedTest
    @ValueSource(strings = {"send", "consume", "topic list", "group list", "user secret", "acl allow"})
    void commands_that_ask_brokers_do_not_speak_of_the_lab(String command) {
        assertThat(run((command + " --help").split(" ", -1))).isEqualTo(ExitCode.DONE);
        assertThat(out.toString()).contains("--namesrv", "--config", "--url").doesNotContainPattern("\\blab\\b");
    }

    @Test
    void the_nodes_configuration_says_where_the_cluster_is(@TempDir Path directory) throws Exception {
        int names = closedPort();
        int http = closedPort();
        var file = Files.writeString(
                directory.resolve("node.conf"),
                "namesrv-listen = 127.0.0.1:" + names + "\nhttp-listen = 0.0.0.0:" + http + "\n");
        for (var command : new String[] {"topic list", "group list", "user list", "acl list"}) {
            assertThat(run((command + " -c " + file).split(" ", -1))).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(err.toString()).contains("127.0.0.1:" + names);
            err.getBuffer().setLength(0);
        }
        for (var command :
                new String[] {"status", "upgrade", "node drain n0", "leader transfer --to n1", "message dead g"}) {
            assertThat(run((command + " -c " + file).split(" ", -1))).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(err.toString()).contains("http://127.0.0.1:" + http, "as " + file + " says");
            err.getBuffer().setLength(0);
        }
        assertThat(run("topic", "list", "-c", directory.resolve("none").toString()))
                .isEqualTo(ExitCode.CONFIGURATION);
    }

    @Test
    void the_file_of_a_user_stays_as_it_is_if_the_change_fails(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("team-a.yml"), "accessKey: team-a\nsecretKey: old\n");
        var names = "127.0.0.1:" + closedPort();
        assertThat(run("user", "secret", "team-a", "--save", file.toString(), "--namesrv", names))
                .isEqualTo(ExitCode.UNREACHABLE);
        assertThat(file).hasContent("accessKey: team-a\nsecretKey: old\n");
        assertThat(directory.resolve("team-a.yml.new")).doesNotExist();
    }

    /// The test is the node.
    @Test
    void a_lost_secret_is_replaced_through_the_data_directory(@TempDir Path directory) throws Exception {
        var config = Files.writeString(directory.resolve("node.conf"), "data = " + directory + "   # the log\n");
        var wish = directory.resolve(SuperUserFile.NAME);
        var node = CompletableFuture.supplyAsync(() -> {
            try {
                while (!Files.exists(wish)) Thread.onSpinWait();
                var text = Files.readString(wish);
                Files.delete(wish);
                return text;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        var saved = directory.resolve("admin.yml");
        assertThat(run("user", "recover", "admin", "-c", config.toString(), "--save", saved.toString()))
                .isEqualTo(ExitCode.DONE);
        assertThat(saved).hasContent(node.get());
        assertThat(Files.readString(saved)).startsWith("accessKey: admin\nsecretKey: ");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(saved)))
                .isEqualTo("rw-------");
    }

    @Test
    void wrong_usage_is_2() {
        assertThat(run("dance")).isEqualTo(ExitCode.USAGE);
        assertThat(run("topic")).isEqualTo(ExitCode.USAGE);
        assertThat(run("send")).isEqualTo(ExitCode.USAGE);
        assertThat(run("topic", "list", "--namesrv", "nowhere:x")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void nobody_there_is_69_with_a_hint() throws Exception {
        var url = "http://127.0.0.1:" + closedPort();
        assertThat(run("status", "--url", url, "--node-urls", url)).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(err.toString()).contains("./trijet up");
        assertThat(run("verify", "--url", url)).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run("topic", "list", "--namesrv", "127.0.0.1:" + closedPort()))
                .isEqualTo(ExitCode.UNREACHABLE);
        assertThat(err.toString()).contains("--namesrv");
        assertThat(out.toString()).isEmpty();
    }
}
