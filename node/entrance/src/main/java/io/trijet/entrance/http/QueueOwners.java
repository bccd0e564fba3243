// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.protocol.body.GroupActivity;
import io.trijet.protocol.body.MessageQueue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/// The assignment of queues to the clients of a consumer group, inferred from what the replicas have seen. Pure.
///
/// Clients rebalance among themselves without notifying a broker. The owner is therefore the connected client that
/// holds the queue's lock, or else the one that last pulled from it, at any replica.
final class QueueOwners {
    /// The owner and state of one queue. `standsMillis` is the time without progress, as measured by the leader.
    record Ownership(Optional<String> client, boolean isLocked, long standsMillis, boolean isHeld) {}

    /// A lock whose owner has gone or has stopped renewing it. No other client gets the queue for `leftMillis`.
    record ExpiringLock(String owner, boolean isOwnerConnected, long leftMillis) {}

    private final Map<MessageQueue, GroupActivity.Queue> atLeader = new HashMap<>();
    private final Map<MessageQueue, GroupActivity.Queue> lastRead = new HashMap<>();
    private final Map<String, String> ids;
    private final Set<String> connected;

    QueueOwners(List<MemberSurvey.Reply<GroupActivity>> replies, GroupClients clients) {
        ids = clients.idsByAddress();
        connected = Set.copyOf(ids.values());
        for (var reply : replies)
            for (var seen : reply.answer().map(GroupActivity::queues).orElse(List.of())) {
                var queue = new MessageQueue(seen.topic(), reply.shard(), seen.queueId());
                if (reply.leads()) atLeader.put(queue, seen);
                if (!seen.reader().isEmpty())
                    lastRead.merge(
                            queue,
                            seen,
                            BinaryOperator.minBy(Comparator.comparingLong(GroupActivity.Queue::readMillisAgo)));
            }
    }

    /// Returns the locks that are waiting to expire, by queue.
    Map<MessageQueue, ExpiringLock> expiringLocks() {
        var expiring = new HashMap<MessageQueue, ExpiringLock>();
        atLeader.forEach((queue, seen) -> {
            if (seen.lockExpiresMillis() > 0)
                expiring.put(
                        queue,
                        new ExpiringLock(
                                seen.lockOwner(), connected.contains(seen.lockOwner()), seen.lockExpiresMillis()));
        });
        return expiring;
    }

    Ownership of(MessageQueue queue) {
        var leaders = Optional.ofNullable(atLeader.get(queue));
        var locker = leaders.map(GroupActivity.Queue::lockOwner).filter(connected::contains);
        return new Ownership(
                locker.or(() -> Optional.ofNullable(lastRead.get(queue)).map(seen -> ids.get(seen.reader()))),
                locker.isPresent(),
                leaders.map(GroupActivity.Queue::standsMillis).orElse(0L),
                leaders.filter(GroupActivity.Queue::isHeld).isPresent());
    }
}
