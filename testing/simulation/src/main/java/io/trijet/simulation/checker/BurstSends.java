// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks the sends of a burst, each of which was attempted once: an acknowledged message is stored, a rejected one is
/// not, and no remoting send is stored twice.
public final class BurstSends {
    /// A completed send. Given the shards' log start positions, `isRetained` returns true if retention cannot have
    /// deleted the message.
    private record Ended(String id, SendOutcome outcome, int maxCopies, Predicate<Map<String, Long>> isRetained) {}

    private final List<Ended> sends = new ArrayList<>();

    public void add(String id, SendOutcome outcome, String shard, long position) {
        sends.add(new Ended(
                id,
                outcome,
                outcome == SendOutcome.FAIL ? 0 : 1,
                starts -> position >= starts.getOrDefault(shard, 0L)));
    }

    /// Records a gRPC send. Its response has no position, and it may be stored repeatedly because the node retries
    /// it after a leader change.
    public void add(String id, SendOutcome outcome) {
        sends.add(new Ended(
                id,
                outcome,
                Integer.MAX_VALUE,
                starts -> starts.values().stream().allMatch(start -> start == 0)));
    }

    public int count() {
        return sends.size();
    }

    public long acknowledgedCount() {
        return sends.stream().filter(send -> send.outcome == SendOutcome.OK).count();
    }

    public void check(
            ReplicaContents replica, Map<String, Long> starts, Guarantee guarantee, Consumer<String> violated) {
        var stored = new ReplicaMessages(replica);
        for (var send : sends) {
            boolean isOwed =
                    send.outcome == SendOutcome.OK && guarantee.acknowledgedSurvives() && send.isRetained.test(starts);
            int copies = stored.copies(send.id);
            if (copies < (isOwed ? 1 : 0) || copies > send.maxCopies)
                violated.accept(send.id + " ended as " + send.outcome + " and is stored " + copies + " times");
        }
    }
}
