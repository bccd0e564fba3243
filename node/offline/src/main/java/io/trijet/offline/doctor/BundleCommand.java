// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.offline.nodes.NodeUrl;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `trijet bundle`: collects diagnostics for a bug report into one file.
@Command(
        name = "bundle",
        header = "Collect diagnostics for a bug report into one file",
        mixinStandardHelpOptions = true,
        description = {
            "Collects diagnostics for a bug report into one file: settings,"
                    + " the findings of doctor, status and metrics of the nodes, and logs.",
            "The file contains no messages, secrets or tokens, but it does contain"
                    + " names of topics, groups, hosts and clients: review it before you send it."
        })
public final class BundleCommand implements Callable<Integer> {
    private static final List<String> PAGES = List.of(
            "/health/ready", "/v1/node", "/v1/replication", "/v1/topics", "/v1/groups", "/v1/clients", "/metrics");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Parameters(paramLabel = "FILE", description = "The file to write, such as report.zip. It must not exist.")
    private Path target = Path.of("");

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "Configuration of the node.")
    private Path file = Path.of("");

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "A file with the node's log; repeat it for several files."
                    + " For a systemd service: journalctl -u trijet > trijet.log")
    private List<Path> logs = new ArrayList<>();

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Sets one key.")
    private Map<String, String> flags = new LinkedHashMap<>();

    @Override
    public Integer call() throws ConfigException, IOException {
        try {
            Files.createFile(target);
        } catch (FileAlreadyExistsException e) {
            throw new ConfigException(target + " already exists: choose another name", e);
        }
        try {
            write();
        } catch (IOException e) {
            // A partial bundle would block the next attempt.
            Files.delete(target);
            throw e;
        }
        System.out.println("wrote " + target + ", " + Files.size(target) / 1024 + " KiB: review it before you send it");
        return 0;
    }

    private void write() throws IOException {
        try (var zip = new ZipOutputStream(Files.newOutputStream(target))) {
            var bundle = new Bundle(zip);
            bundle.add(
                    "doctor.txt",
                    Examination.run(file, flags).stream()
                            .map(CheckResult::toText)
                            .collect(Collectors.joining("\n", "", "\n")));
            bundle.addSystem();
            bundle.addLogs(logs);
            addSettings(bundle);
        }
    }

    /// Adds the settings and everything that depends on them. Called last, because the settings may be invalid.
    private void addSettings(Bundle bundle) throws IOException {
        try {
            var values = Configuration.load(file, System.getenv(), flags);
            bundle.add("settings.txt", values.print());
            var config = ServerConfig.of(values, "any");
            bundle.addTree("data-directory.txt", config.data());
            for (var node : NodeUrl.ofMembers(config).entrySet()) addPages(bundle, node.getKey(), node.getValue());
        } catch (ConfigException e) {
            bundle.add("settings-refused.txt", e.getMessage() + "\n");
        }
    }

    /// Adds one node's status pages and metrics. The caller skips other nodes on this machine, whose ports are
    /// unknown; each of those needs its own bundle.
    private static void addPages(Bundle bundle, String name, String url) throws IOException {
        try (var node = new NodeHttp(url, TIMEOUT, NodeHttp.Access.ofProcess())) {
            for (var page : PAGES) bundle.add("nodes/" + name + page.replace('/', '-') + ".txt", answer(node, page));
        }
    }

    private static String answer(NodeHttp node, String page) {
        try {
            return node.get(page).text();
        } catch (IOException e) {
            return "no response: " + e.getMessage() + "\n";
        }
    }
}
