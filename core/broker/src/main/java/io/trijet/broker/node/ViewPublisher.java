// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.Rejection;
import io.trijet.shard.view.ShardStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Publishes the status of a shard, on its lane, twice a second and on request. Its cost does not depend on
/// the number of topics, groups and queues.
final class ViewPublisher {
    private static final long INTERVAL = Duration.ofMillis(500).toNanos();

    private final ShardParts parts;
    private final ShardServices services;
    private final ReplicaProbe probe;
    private final BooleanSupplier serving;
    private volatile @Nullable ShardStatus latest;

    ViewPublisher(ShardParts parts, BooleanSupplier serving) {
        this.parts = parts;
        services = parts.services();
        probe = new ReplicaProbe(parts);
        this.serving = serving;
    }

    void start() {
        publish();
        services.context().after(INTERVAL, this::start);
    }

    /// Returns the last published status, or empty before the shard has started. Thread-safe.
    Optional<ShardStatus> latest() {
        return Optional.ofNullable(latest);
    }

    ShardStatus publish() {
        var builder = new NodeView.Builder();
        for (var feature : parts.features()) feature.describe(builder);
        builder.counter("messagesIn", services.traffic().in().total());
        builder.counter("messagesOut", services.traffic().out().total());
        var status = new ShardStatus(
                probe.view(),
                serving.getAsBoolean(),
                services.storage().disk().usedFraction(),
                builder.clients(),
                builder.counters());
        long waiting = services.writing().pending().count();
        services.node()
                .gauges()
                .set(BrokerMetric.SENDS_WAITING, services.context().number(), waiting);
        var cluster = services.node().cluster();
        int number = services.context().number();
        cluster.nodes().report(number, status.shard().replication());
        cluster.disks().stores(number, services.storage().disk().storedBytes());
        latest = status;
        return status;
    }

    ReplicaProbe probe() {
        return probe;
    }

    /// Returns the kinds of requests that the shard currently rejects, with the reasons.
    static List<Rejection> rejections(ShardServices services) {
        var storage = services.storage();
        var found = new ArrayList<>(Rejection.of(
                storage.log(),
                storage.disk(),
                storage.transactions(),
                storage.timers(),
                services.context().config().limits().count(Limit.MAX_DELAYED_MESSAGES)));
        if (services.leadership().isHere() && storage.isIndexOverrun().getAsBoolean())
            found.addFirst(Rejection.INDEX_OVERRUN);
        services.node()
                .site()
                .rejection(services.context()::hasReplicaOn)
                .filter(_ -> !services.leadership().waivesZones())
                .ifPresent(why -> found.addFirst(new Rejection(Rejection.Kind.SENDS, why.message())));
        return found;
    }
}
