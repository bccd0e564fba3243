// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.generation;

import io.trijet.consensus.RecoveryRule;
import io.trijet.environment.NodeId;
import io.trijet.replication.Membership;
import io.trijet.replication.member.MemberParts;
import io.trijet.replication.member.ReplicaContext;
import io.trijet.replication.wire.MemberMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Queries the state of all members, for an operator who is considering a forced recovery. Owned by the shard's lane.
///
/// It ends when all members that are not known to be down have responded, or after a second. One survey runs at a time;
/// a caller that arrives meanwhile gets the next one.
public final class ReplicaSurvey {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    /// Receives the responses of the other members.
    public interface Caller {
        void completed(SortedMap<NodeId, RecoveryRule.Survivor> answers) throws IOException;
    }

    private final Membership membership;
    private final MemberParts parts;
    private final ReplicaContext context;
    private final SortedMap<NodeId, RecoveryRule.Survivor> responses = new TreeMap<>();
    private final Deque<Caller> callers = new ArrayDeque<>();
    private final RandomGenerator randomness;
    private long requestNumber;
    private long startNanos;

    public ReplicaSurvey(Membership membership, MemberParts parts, ReplicaContext context, RandomGenerator randomness) {
        this.membership = membership;
        this.parts = parts;
        this.context = context;
        this.randomness = randomness;
    }

    public boolean isBusy() {
        return callers.size() > 1;
    }

    public void request(Caller caller) throws IOException {
        callers.add(caller);
        if (callers.size() == 1) begin();
    }

    private void begin() throws IOException {
        responses.clear();
        requestNumber = randomness.nextLong();
        startNanos = parts.clock().nanos();
        tick(startNanos);
    }

    public void tick(long nowNanos) throws IOException {
        if (callers.isEmpty()) return;
        var awaited = awaited();
        if (awaited.isEmpty() || nowNanos - startNanos >= TIMEOUT_NANOS) {
            end();
            return;
        }
        long term = parts.store().remembered().term();
        for (var member : awaited) context.send(member, new MemberMessage.SurveyRequest(term, requestNumber));
    }

    public void received(NodeId from, MemberMessage.SurveyResponse standing) throws IOException {
        if (callers.isEmpty() || standing.link() != requestNumber) return;
        responses.put(from, standing.survivor());
        if (awaited().isEmpty()) end();
    }

    private List<NodeId> awaited() {
        return membership.others().stream()
                .filter(member -> context.isReachable(member) && !responses.containsKey(member))
                .toList();
    }

    private void end() throws IOException {
        // A member may have left since it responded, or joined again under another number.
        responses
                .entrySet()
                .removeIf(response -> membership.numberOf(response.getKey())
                        != response.getValue().member());
        callers.remove().completed(new TreeMap<>(responses));
        if (!callers.isEmpty()) begin();
    }
}
