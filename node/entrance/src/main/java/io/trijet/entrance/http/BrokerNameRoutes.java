// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static io.trijet.entrance.http.HttpAnswers.send;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.BrokerNames;
import io.trijet.api.answer.BrokerNames.BrokerName;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import io.trijet.shard.state.BrokerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes that list the cluster's broker names and add one (`raft`).
///
/// `nodes` supplies the current node list, on which a change is based.
record BrokerNameRoutes(NodeQueries queries, HttpAccess access, Supplier<NodeList> nodes) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNameRoutes.class);

    void routes(HttpRouting.Builder routing) {
        ControlApi.get(routing, "/v1/broker-names", (_, response) -> send(response, names()));
        routing.post("/v1/broker-names", this::add);
    }

    private BrokerNames names() {
        var node = queries.requiredNode();
        var added = node.nodeList().added();
        var closed = node.view().shards().getFirst().state().keyValues(BrokerState.CLOSED_BROKERS);
        var names = new ArrayList<BrokerName>();
        for (var name : node.config().shards())
            if (added.stream().noneMatch(shard -> shard.name().equals(name)))
                names.add(new BrokerName(name, state(BrokerName.OPEN, closed, name), List.of()));
        for (var shard : added) {
            var missing = node.newShards().nodesWithout(names.size()).stream()
                    .map(NodeId::name)
                    .toList();
            var stage = shard.stage().name().toLowerCase(Locale.ROOT);
            names.add(new BrokerName(shard.name(), state(stage, closed, shard.name()), missing));
        }
        return new BrokerNames(names);
    }

    private static String state(String stage, Map<String, String> closed, String name) {
        return stage.equals(BrokerName.OPEN) && closed.containsKey(name) ? BrokerName.CLOSED : stage;
    }

    /// Adds a broker name. Adding an existing one changes nothing, so the request may be retried.
    private void add(ServerRequest request, ServerResponse response) {
        var name = ControlChanges.body(access, request).path("name").asString("");
        NodeConfig.shardNameError(name).ifPresent(fault -> {
            throw Problem.wrongParameter(fault.message(), "send for example {\"name\":\"broker-d\"}");
        });
        if (names().brokerNames().stream().noneMatch(known -> known.name().equals(name))) {
            LOG.info("broker={} asked for remote={}", name, ControlChanges.remote(request));
            Problem.requireApplied(
                    queries.proposeNodes(nodes.get().withShard(name)),
                    "Broker name not added",
                    "GET /v1/broker-names lists the existing broker names");
        }
        send(response, names());
    }
}
