// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.runtime.Exit;
import io.trijet.runtime.FreePort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of the server program that end without starting a node.
@Tag("long")
final class ServerCommandsTest {
    @TempDir
    private Path directory;

    private record Result(int exit, String out, String err) {}

    private static Result run(String... arguments) {
        var usualOut = System.out;
        var usualErr = System.err;
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try {
            int exit = Main.run(arguments);
            return new Result(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(usualOut);
            System.setErr(usualErr);
        }
    }

    private Result server(String option, String setting) {
        return run(
                "server", option, "-D" + setting, "-Ddata=" + directory, "-Dhttp-listen=127.0.0.1:" + FreePort.next());
    }

    @Test
    void a_configuration_that_a_node_would_reject_is_printed_with_the_reason() {
        var printed = server("--print-config", "mode=raft");

        assertThat(printed.exit()).isZero();
        assertThat(printed.out()).contains("mode = raft");
        assertThat(printed.err()).contains("a node would not start", "needs members");
        assertThat(server("--print-config", "mode=single").err()).doesNotContain("would not start");
    }

    @Test
    void the_printed_heap_covers_the_limits_and_what_the_last_run_asked_for() throws IOException {
        assertThat(heapMebibytes("max-topics=1000000")).isGreaterThan(heapMebibytes("max-topics=5"));

        try (var file = FailureFile.open(directory)) {
            file.write(new LastFailure(Instant.EPOCH, false, "start it with TRIJET_NODE_HEAP=7777m"));
        }
        assertThat(heapMebibytes("max-topics=5")).isEqualTo(7_777);
    }

    private long heapMebibytes(String setting) {
        return Long.parseLong(server("--print-heap", setting).out().strip());
    }

    @Test
    void an_ignored_key_is_logged_before_the_data_is_checked() {
        try (var log = new CapturedLog(ServerCommand.class)) {
            assertThat(run("server", "-DclusterTest=true", "-Ddata=" + directory)
                            .exit())
                    .isEqualTo(Exit.CONFIGURATION);
            assertThat(log.messages()).singleElement().asString().contains("clusterTest is ignored");
        }
    }

    @Test
    void a_conversion_counts_the_open_decisions_and_overwrites_no_file() throws IOException {
        var old = Files.writeString(
                directory.resolve("broker.conf"),
                "brokerIP1=127.0.0.1\nbrokerClusterName=shop\nfirstUnknown=1\nsecondUnknown=2\n");
        var converted = directory.resolve("trijet.conf");

        var written = run("config", "convert", old.toString(), "-o", converted.toString());

        assertThat(written.exit()).isZero();
        assertThat(written.err()).contains("2 lines need a decision");
        assertThat(converted)
                .content()
                .contains("cluster = shop")
                .isEqualTo(run("config", "convert", old.toString()).out());
        assertThat(run("config", "convert", old.toString(), "-o", old.toString())
                        .exit())
                .isEqualTo(Exit.CONFIGURATION);
        assertThat(old).content().startsWith("brokerIP1=");
    }
}
