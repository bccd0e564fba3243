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

/// What a node reports on its name server or broker port: the id of its cluster, and the URL of its control API.
record AdvertisedNode(Address address, String clusterId, String url) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// The first of these that reports it.
    static Optional<AdvertisedNode> first(List<Address> addresses) {
        for (var address : addresses) {
            var node = at(address);
            if (node.isPresent()) return node;
        }
        return Optional.empty();
    }

    /// Empty if nothing answers there, this user is denied, or it is RocketMQ or an earlier version.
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

    /// A node that listens on all its addresses is reached at the host that answered.
    private static String reached(String url, Address answered) {
        return url.replace("//0.0.0.0:", "//" + answered.host() + ":").replace("//[::]:", "//" + answered.host() + ":");
    }

    /// The client addresses of the cluster's nodes: those of the broker name with the most replicas, which is on every
    /// node.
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
            return Optional.of(client.ask(code, fields)).filter(answer -> answer.code() == ResponseCode.SUCCESS);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
