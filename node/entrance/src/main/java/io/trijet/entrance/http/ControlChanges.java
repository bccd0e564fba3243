// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static io.trijet.entrance.http.HttpAnswers.send;

import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.ChangeAnswers.ClockResult;
import io.trijet.api.answer.ChangeAnswers.DrainResult;
import io.trijet.api.answer.ChangeAnswers.Handover;
import io.trijet.api.answer.ChangeAnswers.Promotion;
import io.trijet.api.answer.ChangeAnswers.UpgradeResult;
import io.trijet.controller.upgrade.UpgradeOutcome;
import io.trijet.environment.NodeId;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.TransferOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// The routes of the control API that change state: POST requests with a JSON body, which a page of another site cannot
/// send (`HttpAccess`).
///
/// `firstShard` is used if a body names no shard.
record ControlChanges(NodeQueries queries, HttpAccess access, String firstShard) {
    private static final Logger LOG = LoggerFactory.getLogger(ControlChanges.class);
    /// The longest time that a drain may wait for clients to move. Clients poll their routes every 30 s by default.
    private static final int MAX_LINGER_MILLIS = 120_000;

    void routes(HttpRouting.Builder routing) {
        routing.post("/v1/promote", this::promote)
                .post("/v1/transfer", this::transfer)
                .post("/v1/drain", this::drain)
                .post("/v1/zones/relax", (request, response) -> relaxZones(true, request, response))
                .post("/v1/zones/enforce", (request, response) -> relaxZones(false, request, response))
                .post("/v1/upgrade/finish", this::finishUpgrade)
                .post("/v1/clock/confirm", this::confirmClock);
    }

    private void promote(ServerRequest request, ServerResponse response) {
        var body = change(request);
        var shard = shard(body, "acceptDataLoss");
        boolean acceptDataLoss = body.path("acceptDataLoss").asBoolean(false);
        LOG.info("promotion requested broker={} acceptDataLoss={} remote={}", shard, acceptDataLoss, remote(request));
        var outcome = Problem.checked(
                "GET /v1/replication lists the broker names", () -> queries.promote(shard, acceptDataLoss));
        switch (outcome) {
            case PromoteOutcome.Promoted promoted ->
                send(response, new Promotion(promoted.term(), promoted.lostBytes(), promoted.lostMessages()));
            case PromoteOutcome.Rejected(var why) ->
                throw new Problem(
                        409,
                        "Not promoted",
                        why,
                        acceptDataLoss
                                ? "see the reason"
                                : "fix the cause, or accept the loss with acceptDataLoss true");
        }
    }

    private void transfer(ServerRequest request, ServerResponse response) {
        var body = change(request);
        var shard = shard(body, "to");
        var to = body.path("to").asString("");
        if (to.isBlank()) throw Problem.wrongParameter("field 'to' is missing", "send for example {\"to\":\"n1\"}");
        LOG.info("leadership transfer requested broker={} to={} remote={}", shard, to, remote(request));
        var outcome = Problem.checked(
                "GET /v1/replication lists broker names and nodes", () -> queries.transfer(shard, new NodeId(to)));
        switch (outcome) {
            case TransferOutcome.Transferred(var leader, long term) ->
                send(response, new Handover(leader.name(), term));
            case TransferOutcome.Rejected(var why) ->
                throw new Problem(
                        409,
                        "Not transferred",
                        why,
                        "GET /v1/replication shows the leader and which nodes have caught up");
        }
    }

    private void finishUpgrade(ServerRequest request, ServerResponse response) {
        change(request);
        LOG.info("upgrade finish requested remote={}", remote(request));
        switch (queries.finishUpgrade()) {
            case UpgradeOutcome.Finished(int level) -> send(response, new UpgradeResult(level));
            case UpgradeOutcome.Unfinished(var why) ->
                throw new Problem(
                        409, "Upgrade not finished", why, "every node must run this version and be connected");
        }
    }

    private void relaxZones(boolean isRelaxed, ServerRequest request, ServerResponse response) {
        change(request);
        LOG.warn(
                "request to set two-zone acknowledgement to {} remote={}",
                isRelaxed ? "relaxed" : "enforced",
                remote(request));
        queries.relaxZones(isRelaxed).failureMessage().ifPresent(why -> {
            throw new Problem(409, "Not changed", why, "GET /v1/replication shows the current setting");
        });
        send(response, queries.zones());
    }

    private void confirmClock(ServerRequest request, ServerResponse response) {
        change(request);
        LOG.info("the clock was confirmed remote={}", remote(request));
        queries.confirmClock().ifPresent(why -> {
            throw new Problem(
                    409, "Clock not confirmed", why.message(), "correct the clock of this node or of the other nodes");
        });
        send(response, new ClockResult(true));
    }

    /// Returns the broker name in the request body, by default that of the first shard. Before using the default,
    /// rejects unknown fields, so that a misspelt `brokerName` cannot select the wrong shard. Otherwise unknown
    /// fields are ignored, because older tools may send them.
    private String shard(JsonNode body, String otherField) {
        for (var field : List.of("brokerName", "group"))
            if (body.hasNonNull(field)) return body.path(field).asString(firstShard);
        requireKnown(body, "brokerName", "group", otherField);
        return firstShard;
    }

    /// Rejects a body that contains a field other than the given ones, so that a misspelt field is not silently
    /// ignored.
    static void requireKnown(JsonNode body, String... fields) {
        for (var name : body.propertyNames())
            if (!List.of(fields).contains(name))
                throw Problem.wrongParameter(
                        "unknown field '" + name + "'", "the fields are " + String.join(", ", fields));
    }

    private void drain(ServerRequest request, ServerResponse response) {
        int lingerMillis = lingerMillis(change(request));
        LOG.info("drain requested lingerMillis={} remote={}", lingerMillis, remote(request));
        if (lingerMillis > 0)
            LinkSurvey.requireOtherRelay(
                    queries,
                    Set.of(queries.requiredNode().config().self()),
                    "Not drained",
                    "accept a partition, which can stop the cluster: drain with --linger 0s (without lingerMillis)");
        if (!queries.drain(Duration.ofMillis(lingerMillis)))
            throw new Problem(
                    409,
                    "Not drained",
                    "no other node could take over leadership from this node within " + lingerMillis + " ms",
                    "GET /v1/replication shows which nodes have caught up; without lingerMillis the node is drained"
                            + " anyway");
        send(response, new DrainResult(true));
    }

    private static int lingerMillis(JsonNode body) {
        var given = body.path("lingerMillis");
        if (given.isMissingNode()) return 0;
        int millis = given.isInt() ? given.intValue() : -1;
        if (millis < 0 || millis > MAX_LINGER_MILLIS)
            throw Problem.wrongParameter(
                    "lingerMillis is " + given, "specify milliseconds from 0 to " + MAX_LINGER_MILLIS);
        return millis;
    }

    /// Returns the caller's address, for logging.
    static String remote(ServerRequest request) {
        return request.remotePeer().host() + ":" + request.remotePeer().port();
    }

    /// Checks that the caller may make changes, and returns the request's JSON body.
    private JsonNode change(ServerRequest request) {
        return body(access, request);
    }

    /// Checks that the caller may make changes, and returns the request's JSON body. For routes that do not support
    /// `dryRun`: a request that sets it is rejected rather than executed.
    static JsonNode body(HttpAccess access, ServerRequest request) {
        return requireNoDryRun(bodyWithDryRun(access, request));
    }

    private static JsonNode requireNoDryRun(JsonNode body) {
        if (isDryRun(body))
            throw Problem.wrongParameter("this route does not support dryRun", "omit it; nothing was changed");
        return body;
    }

    /// Checks that the caller may make changes, and returns the JSON body for a route that supports `dryRun`.
    static JsonNode bodyWithDryRun(HttpAccess access, ServerRequest request) {
        access.checkChange(request);
        var body = read(request);
        if (!isDryRun(body)) ChangeLog.describe(request, body);
        return body;
    }

    static boolean isDryRun(JsonNode body) {
        return JsonFields.flag(body, "dryRun");
    }

    /// Authenticates the caller and returns the JSON body. The route must check permissions itself, once it knows
    /// which resources the request affects.
    static JsonNode uncheckedBody(HttpAccess access, ServerRequest request) {
        access.rejectCrossSite(request);
        access.checkAuthenticated(request);
        return requireNoDryRun(read(request));
    }

    private static JsonNode read(ServerRequest request) {
        var bytes = request.content().hasEntity() ? request.content().as(byte[].class) : new byte[0];
        try {
            return bytes.length == 0 ? AnswerJson.MAPPER.createObjectNode() : AnswerJson.MAPPER.readTree(bytes);
        } catch (JacksonException e) {
            throw Problem.wrongParameter(
                    "the body is not valid JSON: " + e.getOriginalMessage(),
                    "send a JSON object: {} or one with the route's fields");
        }
    }
}
