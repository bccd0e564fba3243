// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.backup;

import io.trijet.api.ClusterAddress;
import io.trijet.api.OwnAddresses;
import io.trijet.api.answer.LabAnswers.LabCluster;
import io.trijet.api.answer.NodeStatus;
import io.trijet.config.ConfigException;
import io.trijet.config.ConfiguredCluster;
import io.trijet.environment.Address;
import io.trijet.offline.nodes.NodeHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the nodes that `trijet backup` reads if there is no `--url`, in the same order as the other commands. It never
/// falls back to the local nodes if the environment names another cluster: a backup of the wrong cluster would look
/// like a success.
final class BackupAddresses {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private final NodeHttp.Access access;
    private final List<String> localNodes;

    /// Creates a resolver that falls back to `localNodes`, the URLs of a cluster on this machine.
    BackupAddresses(NodeHttp.Access access, List<String> localNodes) {
        this.access = access;
        this.localNodes = localNodes;
    }

    /// Returns the URLs of the nodes that `--cluster` specifies.
    List<String> of(ClusterAddress address) throws ConfigException {
        return switch (address) {
            case ClusterAddress.Urls(var urls) ->
                urls.size() == 1 ? nodesOfLab(urls.getFirst()).orElse(urls) : urls;
            case ClusterAddress.ConfigFile(var path) -> find(Optional.of(path));
            case ClusterAddress.NameServers(var addresses) ->
                throw new ConfigException("a backup uses the nodes' HTTP API, but " + addresses
                        + " specifies name servers: use --cluster http://HOST:8071, or a configuration file");
        };
    }

    /// Returns the nodes' URLs from the first available source: `file` (the `-c` option), `TRIJET_URL`, the default
    /// configuration file, or the local nodes.
    List<String> find(Optional<Path> file) throws ConfigException {
        var url = variable("TRIJET_URL");
        if (file.isEmpty() && url.isPresent()) return nodesOfLab(url.get()).orElse(List.of(url.get()));
        var configured = ConfiguredCluster.find(file);
        if (configured.isPresent())
            return Stream.concat(Stream.of(configured.get().http()), configured.get().otherHttp().stream())
                    .toList();
        var nameServers = variable("NAMESRV_ADDR");
        if (nameServers.isPresent() && localNodes.stream().noneMatch(node -> isAmong(node, nameServers.get())))
            throw new ConfigException("NAMESRV_ADDR is " + nameServers.get() + ", which no node on this machine serves:"
                    + " specify the nodes to back up with --url http://HOST:8071, or with -c");
        return localNodes;
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(access.environment().get(name))
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }

    /// Returns the node URLs of the local test cluster (`trijet lab`) at `url`; empty if none responds there.
    private Optional<List<String>> nodesOfLab(String url) {
        try (var lab = new NodeHttp(url, TIMEOUT, access)) {
            var nodes = lab.get("/v1/cluster").read(LabCluster.class).nodes();
            return Optional.of(
                            nodes.stream().map(node -> "http://" + node.http()).toList())
                    .filter(urls -> !urls.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns whether the local node at `url` is one of the given name servers.
    private boolean isAmong(String url, String nameServers) {
        try (var node = new NodeHttp(url, TIMEOUT, access)) {
            var ports = NodeStatus.of(node.get("/v1/node").json()).stream()
                    .flatMap(status -> Stream.of("namesrv", "broker")
                            .flatMap(
                                    kind -> Stream.ofNullable(status.addresses().get(kind))))
                    .map(listen -> Address.parse(listen).port())
                    .toList();
            return Stream.of(nameServers.split(";", -1))
                    .filter(text -> !text.isBlank())
                    .map(text -> Address.parse(text.strip()))
                    .anyMatch(given -> ports.contains(given.port()) && OwnAddresses.has(given.host()));
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
