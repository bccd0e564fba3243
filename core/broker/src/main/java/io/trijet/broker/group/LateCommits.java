// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.ConsumerRequest.UpdateConsumerOffset;
import io.trijet.protocol.Fields;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.state.BrokerState;
import io.trijet.storage.index.QueueKey;
import java.util.Arrays;
import java.util.Objects;

/// Keeps an offset commit that was delayed between two nodes from undoing a later one. Owned by the shard's lane.
///
/// A forwarded commit may lower only an offset that is known to be older: the one in the forwarding node's replica, or
/// one that the same connection has committed, which that replica may not have yet.
public final class LateCommits {
    private static final String KNOWN_OFFSET = "trijetKnownOffset";
    private static final int RECENT_COUNT = 2048;

    /// A ring buffer of the fingerprints of recently forwarded commits.
    private final long[] recent = new long[RECENT_COUNT];

    private int next;

    /// Prepares an offset commit for forwarding, by attaching the group's current offset on this replica. The
    /// leader uses that value to detect commits that arrive out of order. A value that is already attached is kept.
    public static ArrivedRequest withKnownOffset(ArrivedRequest request, BrokerState state) {
        if (!(request.content() instanceof UpdateConsumerOffset commit)
                || request.fields().get(KNOWN_OFFSET) != null) return request;
        long known = state.offset(commit.group(), new QueueKey(commit.topic(), commit.queueId()))
                .orElse(-1);
        return request.withFields(Fields.builder()
                .addAll(request.fields())
                .add(KNOWN_OFFSET, known)
                .build());
    }

    /// Returns true if the offset commit may overwrite the leader's `current` offset, and false if it may have
    /// arrived out of order. Remembers the forwarded commits that it accepts.
    boolean admit(UpdateConsumerOffset commit, ArrivedRequest request, long current) {
        var known = request.fields().get(KNOWN_OFFSET);
        if (known == null) return true;
        long committer = fingerprint(commit, request);
        boolean mayBeLate = commit.queueOffset() < current
                && !known.equals(Long.toString(current))
                && Arrays.stream(recent).noneMatch(each -> each == committer + current);
        if (mayBeLate) return false;
        recent[next] = committer + commit.queueOffset();
        next = (next + 1) % RECENT_COUNT;
        return true;
    }

    /// Returns a hash of the connection, group and queue in the upper 32 bits. The lower bits are left for the
    /// offset.
    private static long fingerprint(UpdateConsumerOffset commit, ArrivedRequest request) {
        return (long) Objects.hash(request.remote(), commit.group(), commit.topic(), commit.queueId()) << Integer.SIZE;
    }
}
