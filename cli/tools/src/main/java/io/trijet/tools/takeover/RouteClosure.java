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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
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

    /// A registration reopens all topics of a broker name, so a poll needs to read only a few routes.
    private static final int MAX_SAMPLED_TOPICS = 10;

    private final InventoryReader old;
    private final RemoteCluster own;
    private final List<TopicConfig> topics;
    private final Duration routeTtl;
    private final LongSupplier clock;
    private final Consumer<String> progress;

    /// Name servers whose routes have reopened and are not all closed again. The sample may already look closed.
    private final Set<Address> unclosed = new HashSet<>();

    /// Name servers whose last poll failed, so that an outage is reported once.
    private final Set<Address> failing = new HashSet<>();

    private long firstClosedNanos;
    private long waitingSinceNanos;

    /// `routeTtl` is how long producers may use an old route; `clock` returns nanoseconds.
    RouteClosure(
            InventoryReader old,
            RemoteCluster own,
            List<TopicConfig> topics,
            Duration routeTtl,
            LongSupplier clock,
            Consumer<String> progress) {
        this.old = old;
        this.own = own;
        this.topics = topics;
        this.routeTtl = routeTtl;
        this.clock = clock;
        this.progress = progress;
    }

    /// Marks the queues as read-only. A RocketMQ 4 name server can only do so for all topics of a broker at once. If
    /// that would affect other topics, changes nothing and returns false.
    boolean close() throws Failure {
        var nameServers = old.cluster().present().nameServers();
        if (!canClose(nameServers)) return false;
        for (var nameServer : nameServers) close(nameServer);
        firstClosedNanos = clock.getAsLong();
        waitingSinceNanos = firstClosedNanos;
        return true;
    }

    void awaitProducers() throws Failure, InterruptedException {
        do {
            Thread.sleep(POLL_INTERVAL);
        } while (!poll());
    }

    /// Closes reopened queues, and returns whether the wait for producers is over. Call it after `close` has succeeded.
    boolean poll() throws Failure {
        for (var nameServer : old.cluster().nameServers()) {
            try {
                keepClosed(nameServer);
                failing.remove(nameServer);
            } catch (Failure e) {
                // A rollback must not depend on every name server. The next poll tries again.
                if (!InventoryReader.isTransient(e)) throw e;
                if (failing.add(nameServer))
                    progress.accept("warning: cannot keep the routes closed on " + nameServer + ": " + e.getMessage());
            }
        }
        long now = clock.getAsLong();
        if (now - waitingSinceNanos >= routeTtl.toNanos()) return true;
        var longest = routeTtl.multipliedBy(MAX_WAITS);
        if (now - firstClosedNanos < longest.toNanos()) return false;
        progress.accept("warning: the routes did not stay closed within " + longest.toSeconds()
                + " s; some sends may fail until producers have refreshed their routes");
        return true;
    }

    private void keepClosed(Address nameServer) throws Failure {
        // Trijet's own name servers never close its queues on request, so another wait would not help.
        if (!old.cluster().isRocketMq(nameServer)) return;
        boolean isReopened = false;
        boolean hasOldBrokers = true;
        for (var topic : topics.subList(0, Math.min(topics.size(), MAX_SAMPLED_TOPICS))) {
            var route = old.cluster().queues(nameServer, topic.name());
            isReopened |= route.stream().anyMatch(queues -> isOwn(queues) && isWritable(queues));
            hasOldBrokers &= route.stream().anyMatch(queues -> !isOwn(queues) && isWritable(queues));
        }
        if (!isReopened && !unclosed.contains(nameServer)) return;
        if (unclosed.add(nameServer))
            progress.accept("the routes have reopened on " + nameServer + "; waiting longer ...");
        try {
            // After a name server's restart, producers need Trijet's queues until the old brokers have registered.
            if (!hasOldBrokers || !canClose(List.of(nameServer))) return;
            close(nameServer);
            unclosed.remove(nameServer);
        } finally {
            // Producers could fetch an open route until now, however the closure has ended.
            waitingSinceNanos = clock.getAsLong();
        }
    }

    private boolean canClose(List<Address> nameServers) throws Failure {
        for (var nameServer : nameServers) if (old.cluster().isVersion4(nameServer)) return !hasOthers();
        return true;
    }

    private void close(Address nameServer) throws Failure {
        if (old.cluster().isVersion4(nameServer))
            for (var broker : old.ours()) new BrokerGate(old.cluster(), broker).wipe(nameServer);
        else closeEachTopic(nameServer);
    }

    private void closeEachTopic(Address nameServer) throws Failure {
        for (var topic : topics) {
            var closed = old.cluster().queues(nameServer, topic.name()).stream()
                    .filter(this::isOwn)
                    .map(queues -> queues.without(Permission.WRITE))
                    .toList();
            old.cluster().register(nameServer, topic.name(), closed);
        }
    }

    private boolean isOwn(QueueCounts queues) {
        return old.ours().contains(queues.brokerName());
    }

    private static boolean isWritable(QueueCounts queues) {
        return Permission.isWritable(queues.permission());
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
