// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.config;

import io.trijet.environment.Address;
import io.trijet.protocol.text.BooleanWords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Addresses of a cluster, read from the configuration of one of its nodes by tools on that node's machine.
///
/// `http` has the URL of this machine's node, and `otherHttp` those of the nodes on other machines, which use the same
/// port. Throws `IllegalArgumentException` for a value that is not an address; all other validation is left to the
/// node.
public record ClusterAddresses(List<Address> nameServers, String http, List<String> otherHttp) {
    /// The default configuration file, where the packages install it. It is read if it exists and no other is
    /// given.
    public static final String DEFAULT_FILE = "/etc/trijet/trijet.conf";

    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "[::]", "*");
    private static final String LOOPBACK = "127.0.0.1";

    public ClusterAddresses {
        nameServers = List.copyOf(nameServers);
        otherHttp = List.copyOf(otherHttp);
    }

    /// Derives the addresses from the settings in a node's configuration file. Environment variables such as
    /// `TRIJET_MEMBERS` override the file, as they do for the node.
    public static ClusterAddresses of(Map<String, String> written, Map<String, String> environment) {
        var values = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        written.forEach((name, value) -> values.put(name, WrittenValue.plain(value)));
        for (var key : List.of(
                "members", "brokers", "namesrv-listen", "broker-listen", "broker-port", "http-listen", "http-tls")) {
            var variable =
                    environment.get("TRIJET_" + key.toUpperCase(Locale.ROOT).replace('-', '_'));
            // For a service called trijet-broker, Kubernetes sets TRIJET_BROKER_PORT to a URL.
            boolean isServiceLink = key.equals("broker-port") && variable != null && variable.contains("://");
            if (variable != null && !isServiceLink) values.put(key, WrittenValue.plain(variable));
        }
        var members = addresses(values.getOrDefault("members", ""));
        boolean areElsewhere = members.values().stream().anyMatch(member -> !isLoopback(member));
        var elsewhere = areElsewhere ? members : Map.<String, Address>of();
        var http = Address.parse(values.getOrDefault("http-listen", "127.0.0.1:8071"));
        boolean isSecured =
                BooleanWords.read(values.getOrDefault("http-tls", "")).orElse(false);
        var scheme = isSecured ? "https://" : "http://";
        var others = isLoopback(http)
                ? List.<String>of()
                : elsewhere.values().stream()
                        .map(member -> scheme + member.host() + ":" + http.port())
                        .toList();
        return new ClusterAddresses(nameServers(values, elsewhere), scheme + localAddress(http), others);
    }

    private static List<Address> nameServers(Map<String, String> values, Map<String, Address> members) {
        var brokers = addresses(values.getOrDefault("brokers", ""));
        var given = Optional.ofNullable(values.get("namesrv-listen"));
        boolean isNone = given.filter(text -> text.equalsIgnoreCase("none")).isPresent();
        // The broker port also serves route requests.
        var listen = isNone
                ? brokerListen(values)
                : given.filter(text -> !text.isBlank()).map(Address::parse).orElse(new Address(LOOPBACK, 9876));
        var found = new LinkedHashSet<Address>();
        if (members.isEmpty() || (given.isPresent() && !isNone && !isWildcard(listen))) found.add(localAddress(listen));
        members.forEach((node, member) -> {
            var broker = brokers.getOrDefault(node, new Address(member.host(), Math.max(0, member.port() - 1)));
            found.add(isNone ? broker : new Address(broker.host(), listen.port()));
        });
        return new ArrayList<>(found);
    }

    private static Address brokerListen(Map<String, String> values) {
        var listen = Address.parse(values.getOrDefault("broker-listen", "127.0.0.1:10911"));
        var port = values.getOrDefault("broker-port", values.getOrDefault("listenPort", ""));
        return port.isEmpty() ? listen : new Address(listen.host(), Integer.parseInt(port));
    }

    /// Parses `n0@host:port,...` into addresses by node name.
    private static Map<String, Address> addresses(String text) {
        var addresses = new LinkedHashMap<String, Address>();
        for (var entry : text.split(",", -1)) {
            int at = entry.indexOf('@');
            if (at > 0)
                addresses.put(
                        entry.substring(0, at).strip(),
                        Address.parse(entry.substring(at + 1).strip()));
        }
        return addresses;
    }

    /// Returns the address at which a program on the same machine can connect to a listener.
    private static Address localAddress(Address listen) {
        return isWildcard(listen) ? new Address(LOOPBACK, listen.port()) : listen;
    }

    private static boolean isWildcard(Address address) {
        return WILDCARDS.contains(address.host());
    }

    private static boolean isLoopback(Address address) {
        var host = address.host();
        return host.startsWith("127.") || host.equals("localhost") || host.equals("[::1]") || host.equals("::1");
    }
}
