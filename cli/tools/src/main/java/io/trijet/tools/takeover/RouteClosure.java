// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Keeps the Trijet cluster's queues of some topics read-only on the old name servers, until producers have left them.
///
/// Trijet reopens the queues when it registers a change, such as a new topic or leader. The wait for producers then
/// starts again.
final class RouteClosure {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The longest wait, as a multiple of `routeTtl`. A rollback must end even if the changes never do.
    private static final int MAX_WAITS = 3;

    private final InventoryReader old;
    private final RemoteCluster own;
    private final List<TopicConfig> topics;
    private final Duration routeTtl;
    private final LongSupplier clock;
    private long closedNanos;
    private OptionalLong firstClosedNanos = OptionalLong.empty();

    /// `routeTtl` is how long producers may use an old route; `clock` returns nanoseconds.
    RouteClosure(
            InventoryReader old, RemoteCluster own, List<TopicConfig> topics, Duration routeTtl, LongSupplier clock) {
        this.old = old;
        this.own = own;
        this.topics = topics;
        this.routeTtl = routeTtl;
        this.clock = clock;
    }

    /// Marks the queues as read-only. A RocketMQ 4 name server can only do so for all topics of a broker at once. If
    /// that would affect other topics, changes nothing and returns false.
    boolean close() throws Failure {
        var nameServers = old.cluster().present().nameServers();
        var early = new ArrayList<Address>();
        for (var nameServer : nameServers) if (old.cluster().isVersion4(nameServer)) early.add(nameServer);
        if (!early.isEmpty() && hasOthers()) return false;
        for (var nameServer : nameServers) {
            if (early.contains(nameServer))
                for (var broker : old.ours()) new BrokerGate(old.cluster(), broker).wipe(nameServer);
            else close(nameServer);
        }
        closedNanos = clock.getAsLong();
        if (firstClosedNanos.isEmpty()) firstClosedNanos = OptionalLong.of(closedNanos);
        return true;
    }

    void awaitProducers() throws Failure, InterruptedException {
        do {
            Thread.sleep(POLL_INTERVAL);
        } while (!poll());
    }

    /// Closes reopened queues, and returns whether the wait for producers is over. Call it after `close` has succeeded.
    boolean poll() throws Failure {
        if (isReopened() && !close()) return true;
        long now = clock.getAsLong();
        return now - closedNanos >= routeTtl.toNanos()
                || now - firstClosedNanos.orElseThrow() >= MAX_WAITS * routeTtl.toNanos();
    }

    private boolean isReopened() throws Failure {
        for (var nameServer : old.cluster().present().nameServers()) {
            // Trijet's own name servers never close its queues on request, so another wait would not help.
            if (!old.cluster().isRocketMq(nameServer)) continue;
            for (var topic : topics)
                for (var queues : ownQueues(nameServer, topic))
                    if (Permission.isWritable(queues.permission())) return true;
        }
        return false;
    }

    private void close(Address nameServer) throws Failure {
        for (var topic : topics) {
            var closed = ownQueues(nameServer, topic).stream()
                    .map(queues -> queues.without(Permission.WRITE))
                    .toList();
            old.cluster().register(nameServer, topic.name(), closed);
        }
    }

    private List<QueueCounts> ownQueues(Address nameServer, TopicConfig topic) throws Failure {
        return old.cluster().queues(nameServer, topic.name()).stream()
                .filter(queues -> old.ours().contains(queues.brokerName()))
                .toList();
    }

    /// Returns whether the Trijet cluster has other writable user topics.
    private boolean hasOthers() throws Failure {
        var admin = new ClusterAdmin(own.nameServers());
        var system = admin.systemTopics();
        var names = topics.stream().map(TopicConfig::name).collect(Collectors.toSet());
        return admin.topics().stream()
                .filter(topic -> Permission.isWritable(topic.permission()))
                .map(TopicConfig::name)
                .anyMatch(name -> !names.contains(name)
                        && !system.contains(name)
                        && Names.groupOf(name).isEmpty());
    }
}
