// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.RecoveryAnswer;
import io.trijet.environment.NodeId;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// `/v1/recovery`: `GET` previews a forced recovery, and `POST` performs it on this node.
record RecoveryRoute(NodeQueries queries, HttpAccess access) {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryRoute.class);

    void routes(HttpRouting.Builder routing) {
        ControlApi.get(routing, "/v1/recovery", this::plan);
        routing.post("/v1/recovery", this::recover);
    }

    private void plan(ServerRequest request, ServerResponse response) {
        boolean keepsThisSide =
                request.query().first("keepThisSide").filter("true"::equals).isPresent();
        answer(response, known(), new RecoveryRequest(true, false, keepsThisSide));
    }

    private void recover(ServerRequest request, ServerResponse response) {
        var body = ControlChanges.body(access, request);
        ControlChanges.requireKnown(body, "brokerNames", "acceptDataLoss", "keepThisSide");
        var wanted = new RecoveryRequest(false, flag(body, "acceptDataLoss"), flag(body, "keepThisSide"));
        var shards = shards(body.path("brokerNames"));
        LOG.warn(
                "forced recovery requested brokers={} acceptDataLoss={} keepThisSide={} remote={}",
                shards,
                wanted.acceptsDataLoss(),
                wanted.keepsThisSide(),
                request.remotePeer().host());
        answer(response, shards, wanted);
    }

    private void answer(ServerResponse response, List<String> shards, RecoveryRequest request) {
        var rows = queries.ofEach(
                shards,
                (String shard, Consumer<RecoveryAnswer.RecoveryRow> answer) -> queries.requiredNode()
                        .recover(
                                shard,
                                request,
                                (outcome, newestMillis) -> answer.accept(row(shard, outcome, newestMillis))));
        HttpAnswers.send(
                response,
                new RecoveryAnswer(queries.requiredNode().config().self().name(), rows));
    }

    private static boolean flag(JsonNode body, String field) {
        var given = body.path(field);
        if (!given.isMissingNode() && !given.isBoolean())
            throw Problem.wrongParameter(field + " is " + given, "specify true or false");
        return given.asBoolean(false);
    }

    private List<String> known() {
        var config = queries.requiredNode().config();
        return config.shards().stream()
                .filter(shard -> !config.added().isComing(config.shardNumber(shard)))
                .toList();
    }

    private List<String> shards(JsonNode given) {
        var known = known();
        var names =
                given.valueStream().map(name -> name.asString("")).distinct().toList();
        if (!given.isArray() || names.isEmpty() || !known.containsAll(names))
            throw Problem.wrongParameter("brokerNames is not a list of broker names", "the cluster has " + known);
        return names;
    }

    private RecoveryAnswer.RecoveryRow row(String shard, RecoveryOutcome outcome, long newestMillis) {
        var replicas = outcome.replicas().stream()
                .map(one -> new RecoveryAnswer.SurvivorRow(
                        one.node().name(), one.answers(), one.votes(), one.isWhole(), one.term(), one.end()))
                .toList();
        boolean isRecovering = queries.requiredNode()
                .view(shard)
                .filter(view -> !view.replication().recovery().isRestored())
                .isPresent();
        return new RecoveryAnswer.RecoveryRow(
                shard,
                outcome.verdict().name().toLowerCase(Locale.ROOT),
                outcome.why(),
                outcome.founder().map(NodeId::name).orElse(""),
                outcome.mayLose(),
                outcome.loss() == RecoveryOutcome.Loss.IF_ZONES_RELAXED,
                outcome.generation(),
                isRecovering,
                newestMillis,
                replicas);
    }
}
