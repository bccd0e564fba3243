// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.api.answer.NodeSettings;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.config.ChangedConfiguration;
import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.offline.nodes.NodeUrl;
import io.trijet.watchdog.LivenessSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/// A configuration as `--print-config` shows it, including runtime changes if its node is running.
final class RunningSettings {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private RunningSettings() {}

    static String print(Configuration values) throws InterruptedException {
        try {
            var config = ServerConfig.of(values, "any");
            boolean isRunning = LivenessSocket.probe(config.data(), TIMEOUT).isPresent();
            return (isRunning ? new ChangedConfiguration(values).with(changes(config)) : values).print();
        } catch (ConfigException _) {
            // No node can run with an invalid configuration; the printed values help to find the error.
            return values.print();
        } catch (IOException e) {
            return values.print() + "# runtime changes are not included: " + e.getMessage() + System.lineSeparator();
        }
    }

    private static LiveSettings.Changes changes(ServerConfig config) throws IOException {
        var url = NodeUrl.ofMembers(config)
                .getOrDefault(
                        config.node().self().name(),
                        NodeUrl.of(config, config.listening().http().host()));
        try (var node = new NodeHttp(url, TIMEOUT, NodeHttp.Access.ofProcess())) {
            var reported = node.get("/v1/config").read(NodeSettings.class);
            return new LiveSettings.Changes(from(NodeSettings.CLUSTER, reported), from(NodeSettings.NODE, reported));
        }
    }

    private static Map<String, String> from(String source, NodeSettings reported) {
        return reported.settings().stream()
                .filter(setting -> setting.source().equals(source))
                .collect(Collectors.toMap(NodeSettings.Setting::key, NodeSettings.Setting::value));
    }
}
