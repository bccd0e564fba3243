// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.BalancerTargets;
import io.trijet.broker.admission.HealthChecks.Verdict;
import io.trijet.cluster.config.PublicAddress;
import io.trijet.environment.Address;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Routes for a load balancer in front of the nodes: whether it may send clients here, whether this node is the leader
/// of a shard, and the node's ports. The health checks use no lane, because they must respond even if a lane hangs.
record BalancerRoutes(NodeQueries queries, Supplier<ProcessFacts> facts) {
    void routes(HttpRouting.Builder routing) {
        ControlApi.get(
                routing,
                "/health/clients",
                (request, response) -> answer(
                        response, queries.clientsVerdict(name -> request.query().all(name, List::of))));
        ControlApi.get(
                routing,
                "/health/leader/{name}",
                (request, response) -> answer(
                        response,
                        queries.leaderVerdict(request.path().pathParameters().get("name"))));
        ControlApi.get(routing, "/v1/balancer", (_, response) -> HttpAnswers.send(response, targets()));
    }

    private static void answer(ServerResponse response, Verdict verdict) {
        response.status(verdict.status().httpCode());
        HttpAnswers.send(response, Map.of("reason", verdict.reason()));
    }

    private BalancerTargets targets() {
        var node = queries.requiredNode().config();
        var config = facts.get().config();
        var ports = new BalancerPorts(node, config.listening());
        return new BalancerTargets(
                node.self().name(),
                node.members().stream().map(member -> member.node().name()).toList(),
                node.publicAddress().map(PublicAddress::host).orElse(""),
                !config.remoting().proxies().isEmpty(),
                URI.create(node.settings().nameServer().httpUrl()).getScheme() + "://"
                        + ports.reachableAddress(config.listening().http()),
                Optional.ofNullable(facts.get().addresses().get("health"))
                        .map(listen -> "http://" + ports.reachableAddress(Address.parse(listen)))
                        .orElse(""),
                ports.list(facts.get().addresses()));
    }
}
