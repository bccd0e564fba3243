// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Commands of `trijet` for a test cluster, each in a process of its own. They return the exit code and the output.
public final class NodeCommands {
    private NodeCommands() {}

    public static String node(TestCluster cluster, String... arguments) throws Exception {
        return trijet(cluster, "node", arguments);
    }

    public static String trijet(TestCluster cluster, String command, String... arguments) throws Exception {
        String urls = cluster.plan().nodes().stream()
                .map(node -> "http://" + node.httpAddress())
                .collect(Collectors.joining(","));
        List<String> line = new ArrayList<>(List.of(command));
        line.addAll(List.of(arguments));
        line.addAll(List.of("--node-urls", urls));
        Process process = new ProcessBuilder(TestCluster.program("tools", line.toArray(String[]::new)))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() + " " + said;
    }

    public static String at(TestCluster cluster, String name) {
        return name + "@" + cluster.node(name).memberAddress();
    }
}
