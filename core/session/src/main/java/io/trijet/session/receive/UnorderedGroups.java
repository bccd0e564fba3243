// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.shard.client.SharedMemberships;
import io.trijet.shard.state.Catalog;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns of consumer groups that receive a FIFO topic without ordering. Nothing else reveals it:
/// messages of a message group simply overtake each other.
///
/// Written by the session lane; readable from any thread.
public final class UnorderedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(UnorderedGroups.class);
    private static final int MAX_COUNT = 20;

    private record Pair(String group, String topic) {}

    private final Supplier<Catalog> catalog;
    private final SharedMemberships memberships;
    private volatile List<Pair> seen = List.of();

    public UnorderedGroups(Supplier<Catalog> catalog, SharedMemberships memberships) {
        this.catalog = catalog;
        this.memberships = memberships;
    }

    public void receives(ReceiveMessageRequest request) {
        var pair = new Pair(
                request.getGroup().getName(),
                request.getMessageQueue().getTopic().getName());
        if (!isUnordered(pair) || seen.contains(pair)) return;
        var left = seen.stream().filter(this::isUnordered).toList();
        if (left.size() >= MAX_COUNT) return;
        seen = Stream.concat(left.stream(), Stream.of(pair)).toList();
        LOG.warn("{}", warning(pair));
    }

    /// For the pairs that were seen since the node started, and still have consumers and no order.
    public List<String> warnings() {
        return seen.stream()
                .filter(this::isUnordered)
                .map(UnorderedGroups::warning)
                .toList();
    }

    private boolean isUnordered(Pair pair) {
        var known = catalog.get().whole();
        var topic = known.topic(pair.topic);
        var group = known.group(pair.group);
        return topic != null
                && topic.isFifo()
                && (group == null || !group.orderly())
                && memberships.of(pair.group) != null;
    }

    private static String warning(Pair pair) {
        return "consumer group " + pair.group + " receives the FIFO topic " + pair.topic
                + " without ordering: run 'trijet group create " + pair.group + " --ordered' and restart its consumers";
    }
}
