// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.trijet.api.answer.NodeSettings;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.offline.doctor.CheckResult.Verdict;
import io.trijet.runtime.FreePort;
import io.trijet.watchdog.LivenessSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `trijet doctor` and `trijet bundle` on a machine where something is missing.
class ExaminationTest {
    @TempDir
    Path directory;

    private static ServerSocket listening() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private Path settings(int clients, int other) throws IOException {
        return Files.writeString(directory.resolve("n0.conf"), """
                node = n0
                mode = raft
                members = n0@127.0.0.1:%d,n1@127.0.0.1:%d
                data = %s
                broker-listen = 127.0.0.1:%d
                group-ports = none
                vip-channel = off
                namesrv-listen = none
                http-listen = 127.0.0.1:%d
                """.formatted(
                        FreePort.next(), other, directory.resolve("data"), clients, FreePort.next()));
    }

    private static List<String> of(List<CheckResult> findings, Verdict verdict) {
        return findings.stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(CheckResult::toText)
                .toList();
    }

    /// Whatever its HTTP asks of callers.
    @Test
    void the_ports_of_the_running_node_itself_are_no_problem() throws IOException {
        Files.createDirectory(directory.resolve("data"));
        try (var taken = listening();
                var node = LivenessSocket.listen(directory.resolve("data"), () -> true)) {
            assertThat(node).isNotNull();
            var findings = Examination.run(settings(taken.getLocalPort(), FreePort.next()), Map.of());
            assertThat(of(findings, Verdict.PROBLEM)).noneMatch(text -> text.contains("" + taken.getLocalPort()));
        }
    }

    @Test
    void a_port_of_another_program_is_a_problem_and_a_member_that_is_not_started_is_not() throws IOException {
        try (var taken = listening()) {
            var findings = Examination.run(settings(taken.getLocalPort(), FreePort.next()), Map.of());
            assertThat(of(findings, Verdict.PROBLEM))
                    .singleElement()
                    .asString()
                    .contains(":" + taken.getLocalPort() + " for clients", "ss -ltnp");
            assertThat(of(findings, Verdict.WARNING))
                    .anySatisfy(text -> assertThat(text).contains("n1 at", "start the node there"));
        }
    }

    @Test
    void retention_settings_that_differ_from_another_node_are_reported() throws Exception {
        var values = Configuration.load(settings(FreePort.next(), FreePort.next()), Map.of(), Map.of());
        var other = new NodeSettings(
                "n1",
                List.of(
                        new NodeSettings.Setting("retention", "30d", "file", true),
                        new NodeSettings.Setting("archive-grace", "168h", "file", true),
                        new NodeSettings.Setting("retention-size", "1GiB", NodeSettings.CLUSTER, true),
                        new NodeSettings.Setting("archive", "s3://audits", "file", false),
                        new NodeSettings.Setting("max-topics", "7", "file", true)));

        var findings =
                RetentionCheck.compare(ServerConfig.of(values, "any").node().live(), other);

        assertThat(findings.stream().map(CheckResult::found))
                .containsExactly(
                        "retention is 3d in this file and 30d on n1",
                        "archive is not set in this file and s3://audits on n1");
    }

    @Test
    void a_node_that_hides_its_settings_does_not_pass_as_equal() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        server.start();
        try {
            var url = "http://127.0.0.1:" + server.getAddress().getPort();
            var findings = RetentionCheck.query(url, "/v1/config", NodeSettings.class, _ -> List.of());
            assertThat(of(findings, Verdict.WARNING)).singleElement().asString().contains("not compared", url);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void a_member_that_listens_can_be_reached() throws IOException {
        try (var member = listening()) {
            var findings = Examination.run(settings(FreePort.next(), member.getLocalPort()), Map.of());
            assertThat(of(findings, Verdict.PROBLEM)).isEmpty();
            assertThat(of(findings, Verdict.OK))
                    .anySatisfy(text -> assertThat(text).contains("n1 at", "is reachable"));
        }
    }

    @Test
    void nodes_that_were_added_are_looked_for_and_removed_ones_are_not() throws IOException {
        try (var added = listening()) {
            Files.writeString(
                    Files.createDirectory(directory.resolve("data")).resolve(StoredNodes.FILE),
                    "2 voter,127.0.0.1:1,n0 left,127.0.0.1:2,n1 voter,127.0.0.1:" + added.getLocalPort() + ",n2\n");
            var findings = Examination.run(settings(FreePort.next(), FreePort.next()), Map.of());
            assertThat(findings.stream().map(CheckResult::toText))
                    .anySatisfy(text -> assertThat(text).contains("n2 at", "is reachable"))
                    .noneMatch(text -> text.contains("n1 at"));
        }
    }

    @Test
    void a_damaged_list_of_nodes_is_a_problem() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("data")).resolve(StoredNodes.FILE), "2 vot");
        var findings = Examination.run(settings(FreePort.next(), FreePort.next()), Map.of());
        assertThat(of(findings, Verdict.PROBLEM))
                .anySatisfy(text -> assertThat(text).contains("NODES is corrupt", "another node"));
    }

    @Test
    void an_invalid_configuration_is_the_only_finding() throws IOException {
        var file = Files.writeString(directory.resolve("bad.conf"), "mode = raft\n");
        assertThat(Examination.run(file, Map.of()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.PROBLEM));
    }

    @Test
    void a_bundle_has_settings_and_logs_and_no_secret() throws IOException {
        var secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        var settings = settings(FreePort.next(), FreePort.next());
        Files.writeString(settings, Files.readString(settings) + "secret-file = " + secret + "\n");
        var log = Files.writeString(directory.resolve("n0.log"), "node started\n");
        var other = Files.createDirectory(directory.resolve("n1")).resolve("n0.log");
        Files.writeString(other, "another node started\n");
        var target = directory.resolve("report.zip");
        int exit = new CommandLine(new BundleCommand())
                .execute(
                        target.toString(),
                        "-c",
                        settings.toString(),
                        "--log",
                        log.toString(),
                        "--log",
                        other.toString());
        assertThat(exit).isZero();
        try (var zip = new ZipFile(target.toFile())) {
            assertThat(zip.stream().map(Object::toString))
                    .contains(
                            "settings.txt",
                            "doctor.txt",
                            "system.txt",
                            "logs/n0.log",
                            "logs/2/n0.log",
                            "nodes/n0-metrics.txt");
            for (var entry : zip.stream().toList())
                assertThat(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8))
                        .doesNotContain("0123456789abcdef");
        }
    }

    @Test
    void a_configured_grpc_port_of_another_program_is_a_problem() throws IOException {
        try (var taken = listening()) {
            var findings = Examination.run(
                    settings(FreePort.next(), FreePort.next()),
                    Map.of("grpc-listen", "127.0.0.1:" + taken.getLocalPort()));

            assertThat(of(findings, Verdict.PROBLEM)).singleElement().asString().contains("for gRPC clients");
        }
    }

    @Test
    void the_files_that_a_node_needs_include_those_that_it_keeps_for_itself() throws IOException {
        var findings = Examination.run(
                settings(FreePort.next(), FreePort.next()), Map.of("files-kept", "2000000000", "max-connections", "7"));

        assertThat(of(findings, Verdict.WARNING)).anyMatch(text -> text.contains("needs 2000000455"));
    }
}
