// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.route;

import io.trijet.environment.Address;
import io.trijet.grpc.wire.AddressScheme;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.protocol.name.Language;
import io.trijet.session.call.Caller;
import java.util.Comparator;
import java.util.List;

/// The addresses in a route, in the form that each kind of client understands. Pure.
final class RouteEndpoints {
    private RouteEndpoints() {}

    /// `nodes` are the addresses of all nodes, this one's first; `configured` is what the client was given by its user.
    static Endpoints of(List<Address> nodes, Endpoints configured, Caller caller) {
        // A call can arrive between the opening of the port and the report of its address.
        if (nodes.isEmpty()) return configured;
        boolean hasNames = nodes.stream().anyMatch(node -> scheme(node.host()) == AddressScheme.DOMAIN_NAME);
        boolean takesOne = !takesList(caller, hasNames);
        if (takesOne && configured.getAddressesCount() == 1) return configured;
        var named = takesOne ? nodes.subList(0, 1) : inOrder(nodes, caller.language());
        var first = scheme(named.getFirst().host());
        // More than one address is no domain name.
        boolean isList = named.size() > 1 && first == AddressScheme.DOMAIN_NAME;
        var endpoints = Endpoints.newBuilder().setScheme(isList ? AddressScheme.IPv4 : first);
        for (var node : named)
            endpoints.addAddresses(io.trijet.grpc.wire.Address.newBuilder()
                    .setHost(node.host())
                    .setPort(node.port()));
        return endpoints.build();
    }

    /// Only Java looks up the names in a list. C# uses the first address alone, Node.js fails, Rust spreads its calls
    /// over dead nodes as well, and Python compares the certificate with the text of the whole list.
    private static boolean takesList(Caller caller, boolean hasNames) {
        return switch (caller.language()) {
            case JAVA -> true;
            case DOTNET, NODE_JS, RUST -> false;
            case PYTHON -> !hasNames && !caller.connection().isTls();
            default -> !hasNames;
        };
    }

    /// The Java client shuffles a list, but opens one more connection for each order in which it gets it. So it gets
    /// the same order from every node.
    private static List<Address> inOrder(List<Address> nodes, Language language) {
        return language == Language.JAVA
                ? nodes.stream().sorted(Comparator.comparing(Address::toString)).toList()
                : nodes;
    }

    private static AddressScheme scheme(String host) {
        if (host.contains(":")) return AddressScheme.IPv6;
        boolean isNumber = host.chars().allMatch(each -> each == '.' || Character.isDigit(each));
        return isNumber ? AddressScheme.IPv4 : AddressScheme.DOMAIN_NAME;
    }
}
