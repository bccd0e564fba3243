// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.replication.LeadershipChange.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The most recent leadership changes that this member observed. Owned by the shard's lane.
public final class LeadershipHistory {
    /// Number of changes that are kept.
    static final Tunable KEPT = new Tunable("LeadershipHistory.KEPT", 48, 2);

    private final Clock clock;
    private final NodeId self;
    private final Deque<LeadershipChange> changes = new ArrayDeque<>();
    private final int maxChanges;

    public LeadershipHistory(Clock clock, NodeId self, Tuning tuning) {
        maxChanges = tuning.get(KEPT);
        this.clock = clock;
        this.self = self;
    }

    public void leadership(Leadership leadership) {
        switch (leadership) {
            case Leadership.Leading(long term) -> add(Kind.LEADS, term, Optional.of(self));
            case Leadership.Following(long term, var leader) ->
                add(leader.isPresent() ? Kind.FOLLOWS : Kind.LEADERLESS, term, leader);
        }
    }

    public void voted(long term, NodeId candidate) {
        add(Kind.VOTED, term, Optional.of(candidate));
    }

    public void handedOver(long term, NodeId to, String why) {
        add(Kind.HANDED_OVER, term, Optional.of(to), why);
    }

    /// Called when the high watermark advances. Adds a history entry if this is the first commit since this member
    /// became the leader.
    public void safe() {
        var last = changes.peekLast();
        if (last != null && last.kind() == Kind.LEADS) add(Kind.SAFE, last.term(), last.whom());
    }

    private void add(Kind kind, long term, Optional<NodeId> whom) {
        add(kind, term, whom, "");
    }

    private void add(Kind kind, long term, Optional<NodeId> whom, String why) {
        if (changes.size() == maxChanges) changes.removeFirst();
        changes.addLast(new LeadershipChange(clock.wallMillis(), kind, term, whom, why));
    }

    public List<LeadershipChange> latest() {
        return List.copyOf(changes);
    }
}
