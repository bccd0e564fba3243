// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One node of a plan: its name, address, ports and paths. `shards` are the client ports of its shards; the first is
/// `broker`.
public record NodePlan(
        String name,
        String host,
        int broker,
        List<Integer> shards,
        int member,
        int namesrv,
        int grpc,
        int http,
        Path data,
        Path configFile,
        Path logFile) {
    public NodePlan {
        shards = List.copyOf(shards);
    }

    /// The loopback address on which the nodes of a local cluster listen.
    public static final String HOST = "127.0.0.1";

    NodePlan on(String other) {
        return new NodePlan(name, other, broker, shards, member, namesrv, grpc, http, data, configFile, logFile);
    }

    public String brokerAddress() {
        return host + ":" + broker;
    }

    public String memberAddress() {
        return host + ":" + member;
    }

    public String namesrvAddress() {
        return host + ":" + namesrv;
    }

    public String grpcAddress() {
        return host + ":" + grpc;
    }

    public String httpAddress() {
        return host + ":" + http;
    }

    /// Returns the complete lines in the last `bytes` bytes of the node's log file; empty if the file does not
    /// exist.
    public List<String> lastLogLines(int bytes) throws IOException {
        if (!Files.exists(logFile)) return List.of();
        try (var log = Files.newByteChannel(logFile)) {
            long from = Math.max(0, log.size() - bytes);
            var tail = ByteBuffer.allocate((int) (log.size() - from));
            log.position(from);
            while (tail.hasRemaining() && log.read(tail) >= 0) {}
            var text = new String(tail.array(), 0, tail.position(), StandardCharsets.UTF_8);
            return text.lines().skip(from == 0 ? 0 : 1).toList();
        }
    }

    /// Returns the node's ports with the purpose of each, in display order.
    public Map<Integer, String> ports() {
        var ports = new LinkedHashMap<Integer, String>();
        for (int port : shards) ports.put(port, "broker of " + name);
        ports.put(member, "member stream of " + name);
        ports.put(namesrv, "name server of " + name);
        ports.put(grpc, "gRPC of " + name);
        ports.put(http, "HTTP of " + name);
        return ports;
    }
}
