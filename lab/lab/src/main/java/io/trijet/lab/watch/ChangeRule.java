// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.ReplicationReport.Change;
import io.trijet.lab.watch.ClusterEvent.Draft;
import io.trijet.lab.watch.ClusterEvent.Kind;
import io.trijet.lab.watch.ClusterEvent.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Derives events from a node's own report of its recent role changes (`changes`). Pure.
final class ChangeRule {
    private static final Map<String, Kind> KINDS = Map.of(
            "leads", Kind.ELECTED,
            "safe", Kind.SAFE,
            "voted", Kind.VOTED,
            "leaderless", Kind.LEADERLESS,
            "follows", Kind.FOLLOWS,
            "handed-over", Kind.TRANSFER);

    private ChangeRule() {}

    /// Returns an event for each leadership change in `now` that is newer than those in `before`. The lists are
    /// successive reports from one node about one shard.
    static List<Draft> drafts(String node, String brokerName, List<Change> before, List<Change> now, boolean elects) {
        long lastMillis = before.stream().mapToLong(Change::atMillis).max().orElse(0);
        var drafts = new ArrayList<Draft>();
        boolean led = false;
        for (var change : now) {
            var kind = KINDS.get(change.change());
            if (kind == null) continue;
            var part = new Part(brokerName, node, change.term());
            boolean isNew =
                    change.atMillis() > lastMillis || (change.atMillis() == lastMillis && !before.contains(change));
            if (isNew && led && (kind == Kind.LEADERLESS || kind == Kind.FOLLOWS))
                drafts.add(Draft.inShard(
                        change.atMillis(),
                        Kind.STEPPED_DOWN,
                        part,
                        node + " is no longer the leader of " + brokerName + "."));
            if (isNew) drafts.add(Draft.inShard(change.atMillis(), kind, part, text(part, change, elects)));
            // A node that votes for another has seen a higher term, so its previous role ends with the next
            // change. A node that transferred leadership is already a follower.
            if (kind != Kind.VOTED && kind != Kind.TRANSFER) led = kind == Kind.ELECTED || kind == Kind.SAFE;
        }
        return drafts;
    }

    private static String text(Part part, Change change, boolean elects) {
        var node = part.node();
        var brokerName = part.brokerName();
        var whom = change.whom().orElse("");
        return switch (change.change()) {
            case "leads" ->
                node + (elects ? " was elected leader of " : " leads ") + brokerName + " in term " + part.term() + ".";
            case "safe" ->
                node + " acknowledges sends for " + brokerName + ": the log from before its term is committed.";
            case "voted" ->
                node + " votes for " + (whom.equals(node) ? "itself" : whom) + " as leader of " + brokerName
                        + " in term " + part.term() + ".";
            case "leaderless" -> node + " has no known leader for " + brokerName + ".";
            case "follows" -> node + " follows " + whom + " in " + brokerName + ".";
            default -> node + " transferred leadership of " + brokerName + " to " + whom + ": " + change.why() + ".";
        };
    }
}
