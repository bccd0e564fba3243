// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.EditResponses;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.edit.Preview;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.EditHistory;
import io.trijet.simulation.checker.ModelEdit;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An operator who previews a list of edits, pauses as at a prompt, applies it, and records the outcome. One list in
/// three is applied without an expected state, and one in ten ends with an invalid edit.
final class EditingOperator {
    private static final long MAX_PROMPT_NANOS = 200 * RunPlan.MILLI;

    /// The timeout of a request. It is shorter than most faults, so abandoned edits arrive after later ones.
    private static final long TIMEOUT_NANOS = RunPlan.SECOND;

    /// An edit of one resource, with the history that receives its outcome.
    record Planned(EditedResource resource, ModelEdit edit, EditHistory history) {}

    private final SimulatedClient client;
    private final int number;
    private final World world;
    private final RandomGenerator chance;
    private final Situations situations;
    private long appliedCount;

    /// Creates operator 0 or 1. Given two nodes or more, they send to different ones.
    EditingOperator(SimulatedClient client, int number) {
        this.client = client;
        this.number = number;
        world = client.cluster().world();
        chance = client.chance();
        situations = client.cluster().situations();
    }

    long appliedCount() {
        return appliedCount;
    }

    /// Previews and applies edits of distinct resources, and calls `whenDone` whatever the outcome.
    void edit(List<Planned> list, Runnable whenDone) {
        send(new EditRequest.PreviewEdits(encode(list)), result -> {
            if (!(result instanceof Preview preview)) {
                whenDone.run();
                return;
            }
            // In the other modes a preview may show a state that is never committed.
            if (client.cluster().plan().mode() == ReplicationMode.RAFT)
                for (var planned : list) planned.history.observe(List.of(before(planned, preview)), world.nanos());
            var condition = Optional.of(preview).filter(_ -> chance.nextInt(3) > 0);
            world.after(chance.nextLong(MAX_PROMPT_NANOS), () -> apply(list, condition, whenDone));
        });
    }

    private static List<Edit> encode(List<Planned> list) {
        return list.stream()
                .map(planned -> planned.resource.encode(planned.edit))
                .toList();
    }

    private static Map<String, String> before(Planned planned, Preview preview) {
        var key = planned.resource.encode(planned.edit).resource();
        return planned.resource.before(preview.differences().stream()
                .filter(difference -> difference.resource().equals(key))
                .findFirst()
                .orElseThrow());
    }

    private void apply(List<Planned> list, Optional<Preview> condition, Runnable whenDone) {
        var edits = new ArrayList<>(encode(list));
        if (chance.nextInt(10) == 0) edits.add(EditedResource.INVALID);
        long startNanos = world.nanos();
        send(new EditRequest.ApplyEdits(edits, condition.map(Preview::expected).orElse(ExpectedState.ANY)), result -> {
            var outcome = count(result);
            for (var planned : list) {
                var expected = condition.map(preview -> before(planned, preview));
                planned.history.add(
                        new EditHistory.Attempt(planned.edit, expected, startNanos, world.nanos(), outcome));
            }
            whenDone.run();
        });
    }

    private EditHistory.Outcome count(EditResult result) {
        if (result instanceof EditResult.Applied) {
            appliedCount++;
            situations.met(Situation.EDIT_APPLIED);
            return EditHistory.Outcome.ACKNOWLEDGED;
        }
        if (result instanceof EditRejection.Conflict) situations.met(Situation.EDIT_CONFLICT);
        if (result instanceof EditRejection.Invalid) situations.met(Situation.EDIT_INVALID);
        if (result instanceof EditRejection) return EditHistory.Outcome.REJECTED;
        situations.met(Situation.EDIT_UNKNOWN);
        return EditHistory.Outcome.UNKNOWN;
    }

    private void send(EditRequest request, Consumer<EditResult> whenDone) {
        client.request(
                anyNode(),
                new SimulatedClient.RequestSpec(request.code(), Fields.NONE, request.encode(), TIMEOUT_NANOS),
                reply -> whenDone.accept(
                        switch (reply) {
                            case SimulatedClient.Reply.Answered(var frame) ->
                                EditResponses.read(request, Response.of(frame));
                            case SimulatedClient.Reply.NotSent _ ->
                                new EditRejection.Busy(ResponseCode.SYSTEM_BUSY, "not sent");
                            case SimulatedClient.Reply.Lost _ ->
                                new EditResult.Unknown(ResponseCode.SYSTEM_ERROR, "no response");
                        }));
    }

    private SimulatedMember anyNode() {
        var nodes = client.cluster().members().stream()
                .filter(member -> !member.isAbsent())
                .toList();
        if (nodes.size() == 1) return nodes.getFirst();
        return nodes.get(number + 2 * chance.nextInt((nodes.size() + 1 - number) / 2));
    }
}
