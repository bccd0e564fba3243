// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig.Settings;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationConfig;
import io.trijet.storage.DivergedLimits;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.IndexConfig;
import java.util.Set;

/// Replaces the sizes and limits in one machine's configuration with those that the seed draws.
record DrawnSettings(DrawnSizes sizes, NodeId machine, Set<Fault> faults) {
    /// An upper bound on the size of a simulated request.
    private static final int REQUEST_BYTES = 32 << 10;

    /// The minimum number of forwarded requests in runs with version 5 consumers. They stay connected to an
    /// arbitrary node, which must forward all their long polls at once, or some starve.
    private static final int GRPC_POLL_COUNT = 48;

    /// Draws the storage settings. With `keepsDiverged`, no truncated tail is deleted early.
    StorageConfig storage(StorageConfig usual, boolean keepsDiverged) {
        return new StorageConfig(
                usual.segmentBytes(),
                usual.maxRecordBytes(),
                (int) size("batch-bytes", 512, usual.batchBytes()),
                (int) size("fill-ahead-bytes", 0, usual.fillAheadBytes()),
                usual.markInterval(),
                usual.verifyAll(),
                usual.scrub(),
                keepsDiverged ? usual.diverged() : diverged(usual.diverged()),
                size("cache-bytes", 0, usual.cacheBytes()));
    }

    /// Draws everything except the storage settings.
    Settings settings(Settings usual) {
        return usual.with(index(usual.index()))
                .with(replication(usual.replication()))
                .with(limits(usual.limits()));
    }

    private DivergedLimits diverged(DivergedLimits usual) {
        return new DivergedLimits(
                size("diverged-bytes", 0, usual.bytes()), (int) size("diverged-count", 1, usual.count()));
    }

    private IndexConfig index(IndexConfig usual) {
        return new IndexConfig(
                (int) size("pending-entries", 8, usual.pendingEntries()),
                size("pending-log-bytes", 4096, usual.pendingLogBytes()));
    }

    private ReplicationConfig replication(ReplicationConfig usual) {
        var limits = new ReplicationConfig.Limits(
                sizes.limit(
                        machine,
                        "in-sync-lag-bytes",
                        REQUEST_BYTES,
                        usual.limits().inSyncLagBytes()),
                usual.limits().retainedBytes(),
                usual.limits().checkpointBytes());
        return new ReplicationConfig(
                usual.flush(), usual.pace(), shipping(usual.shipping()), limits, usual.elections());
    }

    private ReplicationConfig.Shipping shipping(ReplicationConfig.Shipping usual) {
        int inFlight = (int) size("in-flight-bytes", 4096, usual.inFlightBytes());
        int pass = (int) size("pass-bytes", 4096, Math.min(inFlight, usual.passBytes()));
        int chunk = (int) size("chunk-bytes", 4096, Math.min(pass, usual.chunkBytes()));
        long rate = size("copy-bytes-per-second", 64 << 10, Integer.MAX_VALUE);
        return new ReplicationConfig.Shipping(
                chunk, pass, inFlight, rate == Integer.MAX_VALUE ? usual.copyBytesPerSecond() : rate);
    }

    private BrokerLimits limits(BrokerLimits usual) {
        var limits = usual;
        for (var limit : Limit.values()) limits = limits.with(limit, value(limit, usual.get(limit)));
        return limits;
    }

    /// Draws the value of one limit. The switch has no default, so a new limit does not compile until it is listed
    /// here.
    private long value(Limit limit, long usual) {
        return switch (limit) {
            case MAX_PULL_MESSAGES, MAX_PULL_BYTES -> {
                long reduced = size(limit.key(), 1, usual);
                yield reduced < usual ? reduced : sizes.raised(machine, limit);
            }
            case MAX_PULL_SCANNED, FOLLOWER_READ_BYTES -> size(limit.key(), 1, usual);
            case CHECKPOINT_LOG_BYTES -> size(limit.key(), 4096, usual);
            case OFFSET_BATCH -> size(limit.key(), RunPlan.MILLI, usual);
            case MAX_UNACKNOWLEDGED_COUNT,
                    MAX_UNACKNOWLEDGED_BYTES,
                    MAX_DELAYED_MESSAGES,
                    MAX_DELAYED_BYTES,
                    MAX_WAITING_PULLS,
                    MAX_WAITING_PULLS_PER_CONNECTION,
                    MAX_PENDING_TRANSACTIONS,
                    MAX_PARKED,
                    MAX_PARKED_BYTES,
                    MAX_KEY_VALUES -> sizes.limit(machine, limit.key(), 1, usual);
            case MAX_FORWARDED -> sizes.limit(machine, limit.key(), hasGrpcConsumers() ? GRPC_POLL_COUNT : 1, usual);
            // Consumers must still catch up in time.
            case MAX_INVISIBLE_PER_GROUP -> sizes.limit(machine, limit.key(), 32, usual);
            case MAX_FORWARDED_BYTES, MAX_WAITING_PULL_BYTES -> sizes.limit(machine, limit.key(), REQUEST_BYTES, usual);
            case MAX_SEND_WAIT, SEND_PARKING, ROUTE_HOLD, MAX_PULL_HOLD ->
                sizes.limit(machine, limit.key(), 100 * RunPlan.MILLI, usual);
            // Not reduced: once one of these limits is reached, no retry succeeds and the workloads could not run.
            case MAX_TOPICS,
                    MAX_QUEUES_PER_TOPIC,
                    MAX_SUBSCRIPTION_GROUPS,
                    MAX_SETTINGS,
                    MAX_CONSUMER_OFFSETS,
                    MAX_QUEUE_LOCKS,
                    MAX_CLIENTS,
                    MAX_GROUPS_PER_CLIENT,
                    MAX_SUBSCRIPTIONS_PER_GROUP,
                    MAX_REGISTERED_BYTES -> usual;
            // The simulator has neither RocketMQ brokers nor HTTP/2 connections.
            case MAX_FOREIGN_BROKERS, MAX_FOREIGN_TOPICS, MAX_CALLS_PER_CONNECTION -> usual;
            // Not reduced: these limits match client timeouts.
            case SLAVE_TIMEOUT, CLIENT_EXPIRY, REQUEST_BUDGET, ROUTE_REFRESH -> usual;
            // Not reduced: the plan and its checks depend on these limits.
            case ARCHIVE_AFTER,
                    ARCHIVE_GRACE,
                    CHECKPOINT_INTERVAL,
                    RETENTION_INTERVAL,
                    VALIDATE_OFFSETS_FOR,
                    REPAIR_AFTER,
                    BALANCE_AFTER,
                    ADD_BROKER_NAMES_AFTER -> usual;
        };
    }

    private boolean hasGrpcConsumers() {
        return faults.contains(Fault.VERSION_5) || faults.contains(Fault.FAILING_CONSUMERS);
    }

    private long size(String name, long min, long usual) {
        return sizes.size(machine, name, min, usual);
    }
}
