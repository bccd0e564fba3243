// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClusterInfo;
import io.trijet.protocol.json.Json;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The cluster id and control API URL that a node reports on its name server or broker port.
record AdvertisedNode(Address address, String clusterId, String url) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// Returns the first node among `addresses` that reports a cluster id.
    static Optional<AdvertisedNode> first(List<Address> addresses) {
        for (var address : addresses) {
            var node = at(address);
            if (node.isPresent()) return node;
        }
        return Optional.empty();
    }

    /// Queries the node at `address`. Returns empty if it does not respond, denies access, or runs RocketMQ or an
    /// earlier Trijet version.
    static Optional<AdvertisedNode> at(Address address) {
        return ask(address, RequestCode.GET_BROKER_CONFIG, Fields.NONE).flatMap(answer -> {
            var values = new String(answer.body().toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (_, last) -> last));
            return Optional.ofNullable(values.get("clusterId"))
                    .map(id -> new AdvertisedNode(address, id, reached(values.getOrDefault("httpUrl", ""), address)));
        });
    }

    /// Replaces a wildcard host in the URL with the host that responded.
    private static String reached(String url, Address answered) {
        return url.replace("//0.0.0.0:", "//" + answered.host() + ":").replace("//[::]:", "//" + answered.host() + ":");
    }

    /// Returns the client addresses of all nodes of the cluster. At least one shard is replicated on every node, so
    /// they are taken from the shard with the most replicas.
    List<Address> members() {
        return ask(address, RequestCode.GET_BROKER_CLUSTER_INFO, Fields.of("trijetNodes", "true")).stream()
                .flatMap(answer -> ClusterInfo.fromJson(Json.read(answer.body())).ownBrokers().stream()
                        .max(Comparator.comparingInt(
                                broker -> broker.addresses().size()))
                        .stream())
                .flatMap(broker -> broker.addresses().values().stream())
                .map(Address::parse)
                .toList();
    }

    private static Optional<Frame> ask(Address address, int code, Fields fields) {
        try (var client = OwnCredentials.connect(address, TIMEOUT)) {
            return Optional.of(client.call(code, fields)).filter(answer -> answer.code() == ResponseCode.SUCCESS);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
