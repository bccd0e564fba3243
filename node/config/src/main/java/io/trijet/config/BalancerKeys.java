// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.PublicAddress;
import io.trijet.protocol.access.AddressRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Keys for a load balancer in front of the nodes. See `docs/deploy.md`.
final class BalancerKeys {
    private static final int HIGHEST_PORT = 65_535;

    static final Key<String> PUBLIC_HOST = new Key<>(
            "public-host", "", "load balancer host that routes advertise instead of the nodes", BalancerKeys::host);

    static final Key<List<Integer>> PUBLIC_PORTS = new Key<>(
            "public-ports",
            "",
            "load balancer port per broker name (10911,11011),"
                    + " continued in steps of 100; default: this node's ports",
            text -> items(text).map(KeyValues::port).toList());

    static final Key<List<AddressRange>> PROXY_PROTOCOL_FROM = new Key<>(
            "proxy-protocol-from",
            "",
            "load balancer addresses or ranges that must send a PROXY protocol header",
            text -> items(text).map(BalancerKeys::range).toList());

    private BalancerKeys() {}

    static List<Key<?>> all() {
        return List.of(PUBLIC_HOST, PUBLIC_PORTS, PROXY_PROTOCOL_FROM);
    }

    /// Returns the load balancer's address; empty without `public-host`. `own` lists this node's client ports for
    /// existing and future shards.
    static Optional<PublicAddress> publicAddress(Configuration values, List<Integer> own, int shards)
            throws ConfigException {
        var host = values.get(PUBLIC_HOST);
        var given = values.get(PUBLIC_PORTS);
        if (host.isEmpty()) {
            if (given.isEmpty()) return Optional.empty();
            throw new ConfigException("public-ports has no effect without public-host: set both, or neither");
        }
        if (own.size() < shards)
            throw new ConfigException("public-host needs a port for each broker name,"
                    + " because clients identify brokers by port: set group-ports to free ports");
        var ports = new ArrayList<>(given.isEmpty() ? own : given);
        while (ports.size() < own.size() && ports.getLast() + ClientPorts.STEP <= HIGHEST_PORT)
            ports.add(ports.getLast() + ClientPorts.STEP);
        if (ports.contains(0) || Set.copyOf(ports).size() < Math.max(shards, ports.size()))
            throw new ConfigException("public-ports needs a distinct port for each broker name, but has " + ports);
        return Optional.of(new PublicAddress(host, HostNames.ip(host), ports));
    }

    private static String host(String text) {
        var host = text.strip();
        if (host.matches("[0-9A-Fa-f]*(:[0-9A-Fa-f.]*){2,}")) return "[" + host + "]";
        if (host.matches("[A-Za-z0-9_.-]*|\\[[0-9A-Fa-f:.]+]") && !host.equals("0.0.0.0")) return host;
        throw new IllegalArgumentException(
                "expected one host name or IP address that clients can reach, without a port");
    }

    private static AddressRange range(String text) {
        return AddressRange.of(text)
                .orElseThrow(() ->
                        new IllegalArgumentException("expected IP addresses or ranges, such as 10.0.0.9,10.1.0.0/24"));
    }

    private static Stream<String> items(String text) {
        return text.isBlank() ? Stream.empty() : Stream.of(text.split(",", -1)).map(String::strip);
    }
}
