// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.balancer;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.api.answer.BalancerTargets.Port;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Writes the configuration of HAProxy (2.6 or newer) for a cluster. Pure.
///
/// One backend checks whether nodes take clients, and ends the connections of one that hangs. One for each broker name
/// finds its leader, and ends no connection: a former leader forwards requests until its clients have moved.
///
/// While no node takes clients, a new connection waits for one that runs, for 30 s. If it were closed at once, the
/// remoting client could miss that, and wait out the time-out of a pull.
///
/// HAProxy listens at the IP address `bind`, and connects to the nodes from `source`.
public record HaproxyConfig(List<BalancerTargets> nodes, String bind, Optional<String> source) {
    private static final String HEAD = """
            # Written by 'trijet balancer'. Write it again when nodes come or go.
            global
                hard-stop-after 5m

            defaults
                mode tcp
                balance leastconn
                retries 60
                option redispatch 1
                timeout connect 500ms
                timeout client 1h
                timeout server 1h
                default-server inter 500ms fastinter 100ms fall 3 rise 1
                option httpchk GET /health/clients
                http-check disable-on-404
            """;

    /// Throws if a load balancer cannot serve these nodes.
    public String text() {
        check();
        var text = new StringBuilder(HEAD);
        source.ifPresent(address -> text.append("    source " + address + "\n"));
        text.append("\nbackend nodes\n");
        addChecks(text, "");
        text.append("\nbackend running\n    option httpchk GET /health/live\n");
        addChecks(text, "");
        var ports = nodes.stream()
                .flatMap(node -> node.ports().stream())
                .collect(Collectors.toMap(Port::name, port -> port, (first, _) -> first, LinkedHashMap::new))
                .values();
        for (var brokerName : ports.stream()
                .map(Port::brokerName)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList()) {
            text.append("\nbackend " + leaderOf(brokerName) + "\n    option httpchk GET /health/leader/" + brokerName
                    + "\n");
            addChecks(text, " fall 1");
        }
        for (var port : ports) addListener(text, port);
        return text.toString();
    }

    /// What keeps clients from using it yet.
    public Optional<String> warning() {
        var hosts = nodes.stream().map(BalancerTargets::publicHost).distinct().toList();
        if (hosts.size() == 1 && !hosts.contains("")) return Optional.empty();
        return Optional.of(
                "routes do not all lead to one load balancer yet: once it runs, give every node the same public-host");
    }

    private void check() {
        var first = nodes.getFirst();
        for (var node : nodes) {

            if (!differingPorts(first, node).isEmpty())
                throw new IllegalArgumentException(first.node() + " and " + node.node()
                        + " tell clients different ports: give all nodes public-host and the same public-ports");
            if (isLoopback(node.http()) && !node.ports().stream().allMatch(port -> isLoopback("//" + port.target())))
                throw new IllegalArgumentException(node.node() + " answers health checks at " + node.http()
                        + " only: set its http-listen to 0.0.0.0:PORT");
        }
    }

    private static List<Port> differingPorts(BalancerTargets one, BalancerTargets other) {
        return one.ports().stream()
                .filter(port -> !port.brokerName().isEmpty())
                .filter(port -> other.ports().stream()
                        .anyMatch(same -> same.name().equals(port.name()) && same.publicPort() != port.publicPort()))
                .toList();
    }

    private static boolean isLoopback(String url) {
        return url.matches(".*//(127\\.[0-9.]+|localhost|\\[[0:]*1]):[0-9]+");
    }

    /// A check reads nothing but a status, so it takes any certificate.
    private void addChecks(StringBuilder text, String options) {
        for (var node : nodes) {
            var url = URI.create(node.http());
            text.append("    server " + node.node() + " " + url.getAuthority() + " check" + options
                    + (url.getScheme().equals("https") ? " check-ssl verify none" : "") + "\n");
        }
    }

    private void addListener(StringBuilder text, Port port) {
        text.append("\nlisten " + port.name() + "\n    bind " + bind + ":" + port.publicPort() + "\n");
        for (var node : nodes) {
            for (var own : node.ports()) {
                if (!own.name().equals(port.name())) continue;
                var name = node.node();
                if (!port.brokerName().isEmpty())
                    text.append("    use-server " + name + " if { srv_is_up(" + leaderOf(port.brokerName()) + "/" + name
                            + ") }\n");
                var options =
                        " on-marked-down shutdown-sessions" + (node.proxyProtocol() ? " send-proxy-v2" : "") + "\n";
                text.append("    server " + name + " " + own.target() + " track nodes/" + name + options);
                text.append("    server " + name + ":waited-for " + own.target() + " backup track running/" + name
                        + options);
            }
        }
    }

    private static String leaderOf(String brokerName) {
        return "leader-of-" + brokerName;
    }
}
