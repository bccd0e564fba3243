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

    /// Returns the endpoints to advertise to `caller`. `nodes` holds the addresses of all nodes, this node's first;
    /// `configured` holds the endpoints that the client was configured with.
    static Endpoints of(List<Address> nodes, Endpoints configured, Caller caller) {
        // A call can arrive after the port is opened but before its address is published.
        if (nodes.isEmpty()) return configured;
        boolean hasNames = nodes.stream().anyMatch(node -> scheme(node.host()) == AddressScheme.DOMAIN_NAME);
        boolean takesOne = !takesList(caller, hasNames);
        if (takesOne && configured.getAddressesCount() == 1) return configured;
        var named = takesOne ? nodes.subList(0, 1) : inOrder(nodes, caller.language());
        var first = scheme(named.getFirst().host());
        // The `DOMAIN_NAME` scheme allows only one address, so a list of host names is labelled IPv4.
        boolean isList = named.size() > 1 && first == AddressScheme.DOMAIN_NAME;
        var endpoints = Endpoints.newBuilder().setScheme(isList ? AddressScheme.IPv4 : first);
        for (var node : named)
            endpoints.addAddresses(io.trijet.grpc.wire.Address.newBuilder()
                    .setHost(node.host())
                    .setPort(node.port()));
        return endpoints.build();
    }

    /// Returns whether the client can use a list of addresses. Only the Java client resolves host names in a list.
    /// C# uses only the first address, Node.js fails, Rust also sends calls to dead nodes, and Python checks the
    /// TLS certificate against the text of the whole list.
    private static boolean takesList(Caller caller, boolean hasNames) {
        return switch (caller.language()) {
            case JAVA -> true;
            case DOTNET, NODE_JS, RUST -> false;
            case PYTHON -> !hasNames && !caller.connection().isTls();
            default -> !hasNames;
        };
    }

    /// Sorts the addresses for a Java client, so that every node returns the same order. That client shuffles the
    /// list itself, but opens another connection for each distinct order that it receives.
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
