// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.election;

import java.util.LinkedHashMap;
import java.util.Map;

/// Callers that wait for confirmation that this member is the leader (Raft: read index), keyed by the token of their
/// request. Owned by the shard's lane.
public final class LeadershipChecks {
    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private long lastToken;

    private record Waiting(Runnable then, Runnable otherwise) {}

    public long add(Runnable then, Runnable otherwise) {
        lastToken++;
        waiting.put(lastToken, new Waiting(then, otherwise));
        return lastToken;
    }

    public void confirmed(long token) {
        var asked = waiting.remove(token);
        if (asked != null) asked.then().run();
    }

    public void rejected(long token) {
        var asked = waiting.remove(token);
        if (asked != null) asked.otherwise().run();
    }
}
