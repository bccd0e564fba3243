// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks the guarantees that hold after forced recoveries, even if they lost messages:
///
/// - Every message that the last generation acknowledged is in the log, and was delivered to every group that reads its
///   queue.
/// - Every message that an earlier generation acknowledged is in the log or in some `diverged/`, unless its disks were
///   destroyed or retention deleted it.
public final class RecoveriesKeepTheRest {
    private RecoveriesKeepTheRest() {}

    /// Facts about sends that the logs do not show. `isOfLast` is true if a send's node had entered the last
    /// generation before the send started.
    public record Fates(
            Predicate<ClientCall.Send> isOfLast,
            Predicate<ClientCall.Send> isDiverged,
            Predicate<ClientCall.Send> mayBeGone) {}

    /// Returns how many acknowledged messages are only in `diverged/`.
    public static long check(RunEvidence evidence, Fates fates, Consumer<Violation> violated) {
        var replica = evidence.anyReplica();
        var stored = new ReplicaMessages(replica);
        var given = given(evidence.history());
        long setAside = 0;
        for (var send : evidence.history().acknowledged().toList()) {
            if (send.position() < evidence.servedFrom(send.queue().broker())) continue;
            boolean isThere = stored.at(send.queue(), send.queueOffset())
                    .filter(there -> there.id().equals(send.id()))
                    .isPresent();
            if (fates.isOfLast.test(send))
                checkOfLast(send, isThere, given.getOrDefault(send.queue(), Map.of()), violated);
            else if (!isThere && fates.isDiverged.test(send)) setAside++;
            else if (!isThere && !fates.mayBeGone.test(send))
                violated.accept(new Violation("what a recovery cuts is kept", send + " is in no log and no diverged/"));
        }
        return setAside;
    }

    private static void checkOfLast(
            ClientCall.Send send, boolean isThere, Map<String, Set<String>> given, Consumer<Violation> violated) {
        if (!isThere) violated.accept(new Violation("acknowledged after a recovery survives", send + " is missing"));
        given.forEach((group, ids) -> {
            if (isThere && !ids.contains(send.id()))
                violated.accept(new Violation("no consumer skips after a recovery", group + " never received " + send));
        });
    }

    /// Returns the ids of the pulled messages, by queue and group.
    private static Map<QueueId, Map<String, Set<String>>> given(ClientHistory history) {
        var given = new HashMap<QueueId, Map<String, Set<String>>>();
        history.pulls().forEach(pull -> {
            var ids = given.computeIfAbsent(pull.queue(), _ -> new TreeMap<>())
                    .computeIfAbsent(pull.group(), _ -> new HashSet<>());
            for (var message : pull.messages()) ids.add(message.id());
        });
        return given;
    }
}
