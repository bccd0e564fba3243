// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.directory;

import io.trijet.api.answer.NodeStatus;
import io.trijet.config.Configuration;
import io.trijet.config.Keys;
import io.trijet.config.ServerConfig;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.offline.nodes.NodeUrl;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the common cluster id for nodes that are formatted one by one, so that nobody has to type it.
final class ClusterIds {
    private static final int ID_BYTES = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private ClusterIds() {}

    /// Derives an id from the cluster name and members, so that identically configured nodes get the same id.
    static String derived(Configuration values) {
        return derived(values, "");
    }

    /// Derives the id of a restored cluster from its name, its members and the backup's fingerprint, so that each
    /// backup yields a different id.
    static String derived(Configuration values, String backup) {
        var text = values.get(Keys.CLUSTER) + " " + new TreeMap<>(values.get(Keys.MEMBERS)) + backup;
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(Arrays.copyOf(digest, ID_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /// Asks the other members for the id of the running cluster, assuming that they use this node's HTTP port.
    /// Returns empty if none responds. Asking is necessary because an existing cluster's id cannot always be
    /// derived from the configuration.
    static Optional<String> running(ServerConfig config, Map<String, String> environment) {
        var access = new NodeHttp.Access(List.of(), environment);
        for (var member : config.memberAddresses().members().entrySet()) {
            if (member.getKey().equals(config.node().self())) continue;
            var url = NodeUrl.of(config, member.getValue().host());
            try (var node = new NodeHttp(url, TIMEOUT, access)) {
                var id = NodeStatus.of(node.get("/v1/node").json())
                        .filter(found -> found.node().equals(member.getKey().name())
                                && found.cluster().equals(config.node().cluster()))
                        .map(NodeStatus::clusterId)
                        .filter(found -> !found.isEmpty());
                if (id.isPresent()) return id;
            } catch (ConnectException _) {
                // The member is not running, or is unreachable from here.
            } catch (IOException e) {
                warnIdUnavailable(e);
            }
        }
        return Optional.empty();
    }

    private static void warnIdUnavailable(IOException why) {
        System.err.println("trijet: cannot get the id of the running cluster: " + why.getMessage()
                + ". If this node is rejected when it starts, format it again with"
                + " --cluster-id and the clusterId from '/v1/node' of a running node");
    }
}
