// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.tools.balancer.HaproxyConfig;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet balancer`: the configuration of HAProxy for this cluster.
@Command(
        name = "balancer",
        header = "Print an HAProxy configuration for this cluster",
        description = {
            "Queries every node for its ports, and prints a haproxy.cfg"
                    + " that gives clients one address for the cluster.",
            "Once HAProxy is running, set the key public-host on the nodes. Ports for future"
                    + " broker names are included; run the command again when nodes are added or removed."
        })
public final class BalancerCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Mixin
    private CommandContext context = new CommandContext();

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            description = "the IP address at which HAProxy listens (default: all)")
    private String bind = "*";

    @Option(
            names = "--source",
            paramLabel = "ADDRESS",
            description = "the IP address from which HAProxy connects to the nodes,"
                    + " if proxy-protocol-from requires a particular one")
    private Optional<String> source = Optional.empty();

    record Outcome(String haproxy) {}

    @Override
    public Integer call() throws Failure, InterruptedException {
        if (!bind.equals("*")) requireIpAddress("--bind", bind);
        if (source.isPresent()) requireIpAddress("--source", source.get());
        var nodes = targets(context.nodes());
        try {
            var configuration = new HaproxyConfig(nodes, bind, source);
            var text = configuration.text();
            configuration.warning().ifPresent(context.output::report);
            return context.done(new Outcome(text), text.stripTrailing());
        } catch (IllegalArgumentException e) {
            throw new Failure(
                    ExitCode.CONFIGURATION,
                    String.valueOf(e.getMessage()),
                    "correct the nodes' configuration files and restart them: docs/deploy.md, \"One address\"",
                    e);
        }
    }

    private static void requireIpAddress(String option, String text) throws Failure {
        Failure.checked(() -> InetAddress.ofLiteral(text), option + " takes an IP address, such as 10.0.0.9");
    }

    /// Fetches from every node the addresses and ports that the load balancer must forward to. Throws if a node is
    /// unreachable, so that an incomplete configuration is never printed.
    private static List<BalancerTargets> targets(Nodes nodes) throws Failure, InterruptedException {
        var found = new TreeMap<String, BalancerTargets>();
        for (var node : nodes.all()) {
            try (var api = new HttpApi(node.http())) {
                found.put(node.node(), api.get("/v1/balancer", BalancerTargets.class, TIMEOUT));
            } catch (Failure e) {
                if (e.code() != ExitCode.UNREACHABLE) throw e;
                throw e.withHint("every node must respond: start " + node.node());
            }
        }
        var missing = found.values().stream()
                .flatMap(node -> node.members().stream())
                .filter(member -> !found.containsKey(member))
                .distinct()
                .toList();
        if (missing.isEmpty()) return List.copyOf(found.values());
        throw new Failure(
                ExitCode.UNREACHABLE,
                "these nodes of the cluster were not found: " + missing,
                "start them, or list all nodes with --node-urls");
    }
}
