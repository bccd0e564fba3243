// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.cluster.config.NodeConfig.Settings;
import io.trijet.cluster.config.SettingsReader;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationConfig;
import io.trijet.storage.DivergedLimits;
import io.trijet.storage.Retention;
import io.trijet.storage.ScrubConfig;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The configuration file of each machine. With `OTHER_FILES`, every new process may read a different retention: after
/// a restart, on a replaced disk, or on an added node.
final class ConfigurationFiles implements SettingsReader {
    /// The key of the retention time, whose value is in milliseconds.
    static final String RETENTION = "retention";
    /// The key of the retention size, whose value is in bytes.
    static final String RETENTION_SIZE = "retention-size";

    private static final Duration HOUSEKEEPING_INTERVAL = Duration.ofMillis(500);
    /// The delay before a missing replica is rebuilt. It is shorter than most faults, so rebuilds overlap with
    /// them.
    private static final Duration REPAIR_AFTER = Duration.ofMillis(700);
    /// Transaction checks start early and repeat until the producer has decided.
    private static final TransactionLimits CHECKS =
            new TransactionLimits(Duration.ofSeconds(1), Duration.ofSeconds(2), 1000);

    private static final NameServerSettings BALANCED =
            new NameServerSettings(false, "", Optional.of(SimulatedBalancer.ADDRESS));

    private final World world;
    private final RunPlan plan;
    private final DrawnSizes sizes;
    private ZoneLayout zones;
    private final Map<NodeId, RandomGenerator> chances = new HashMap<>();
    private final Map<NodeId, Retention.Limits> files = new HashMap<>();

    ConfigurationFiles(World world, RunPlan plan, DrawnSizes sizes) {
        this.world = world;
        this.plan = plan;
        this.sizes = sizes;
        zones = ZoneLayout.draw(world, plan);
    }

    ZoneLayout zones() {
        return zones;
    }

    /// Sets the zone layout for processes that start after this call.
    void zones(ZoneLayout other) {
        zones = other;
    }

    /// Returns the settings for a process that is starting on the given node.
    LiveSettings read(NodeId node) {
        if (EverydayScenario.hasItsCluster(plan.faults())) return new LiveSettings(balancedDefaults(), this);
        var drawn = new DrawnSettings(sizes, node, plan.faults());
        // The checks of a forced recovery look for messages in the truncated tails.
        var storage = drawn.storage(storage(), plan.faults().contains(Fault.LOST_MAJORITY));
        var common = drawn.settings(common(storage)).with(zones.settingsOf(node));
        if (!plan.faults().contains(Fault.OTHER_FILES)) return new LiveSettings(common, this);
        var chance = chances.computeIfAbsent(node, _ -> world.random("file of " + node));
        if (!files.containsKey(node) || chance.nextBoolean())
            files.put(node, plan.keeping().varied(chance, plan.segmentBytes()));
        return new LiveSettings(common.with(files.getOrDefault(node, common.retention())), this);
    }

    /// Returns the default settings behind a load balancer, except for the plan's segment size and retention.
    private Settings balancedDefaults() {
        return Settings.defaults(StorageConfig.withSegments(plan.segmentBytes()), plan.flush())
                .with(BALANCED)
                .with(plan.keeping().limits());
    }

    /// Returns the settings shared by all nodes. With short retention, indexes and checkpoints are saved often,
    /// because retention waits for them.
    private Settings common(StorageConfig storage) {
        var usual = SimulatedUsers.enforced(Settings.defaults(storage, plan.flush()), plan);
        var limits = usual.limits()
                .with(Limit.MAX_PENDING_TRANSACTIONS, plan.faults().contains(Fault.DRILLS) ? 10_000 : 1000)
                .with(Limit.REPAIR_AFTER, REPAIR_AFTER)
                .with(Limit.ARCHIVE_GRACE, SharedArchive.grace(plan))
                // Do not add shards automatically: the plan determines them.
                .with(Limit.ADD_BROKER_NAMES_AFTER, Duration.ofDays(1));
        if (plan.faults().contains(Fault.DAYS))
            return usual.with(DaysScenario.CHECKS).with(limits);
        // Replicas stay where they are, so that the checks know each shard's quorum.
        if (plan.faults().contains(Fault.PARTIAL_PARTITION))
            return usual.with(BALANCED).with(limits.with(Limit.REPAIR_AFTER, Duration.ofDays(1)));
        var keeping = plan.keeping();
        var index = plan.faults().contains(Fault.INDEX_ROT) ? DamagedIndexes.SMALL_FILES : usual.index();
        if (!keeping.isShort()) return usual.with(CHECKS).with(limits).with(index);
        var replication = usual.replication();
        return usual.with(plan.faults().contains(Fault.SMALL_DISKS) ? SmallDisks.CHECKS : CHECKS)
                .with(new IndexConfig(64, plan.segmentBytes() / 4))
                .with(keeping.limits())
                .with(new ReplicationConfig(
                        replication.flush(),
                        replication.pace(),
                        replication.shipping(),
                        new ReplicationConfig.Limits(
                                replication.limits().inSyncLagBytes(),
                                keeping.forReplicasBytes(),
                                replication.limits().checkpointBytes()),
                        replication.elections()))
                .with(limits.with(Limit.CHECKPOINT_INTERVAL, HOUSEKEEPING_INTERVAL)
                        .with(Limit.CHECKPOINT_LOG_BYTES, plan.segmentBytes() / 4)
                        .with(Limit.RETENTION_INTERVAL, HOUSEKEEPING_INTERVAL)
                        .with(Limit.ARCHIVE_AFTER, 1 + plan.segmentBytes() * (world.seed() & 1)));
    }

    /// Returns storage settings with small sizes, so that segments roll, batches split and files fill up often.
    /// With `Fault.ROT`, every start verifies every record; directed tests cover damage that only a reader would
    /// find.
    private StorageConfig storage() {
        int segment = Math.toIntExact(plan.segmentBytes());
        var defaults = StorageConfig.withSegments(segment);
        boolean isIdleForMinutes = plan.faults().contains(Fault.VERSION_5)
                || ScenarioRun.scenario(plan.faults()).isPresent();
        return new StorageConfig(
                segment,
                defaults.maxRecordBytes(),
                segment / 4,
                segment / 2,
                defaults.markInterval(),
                plan.faults().contains(Fault.ROT),
                new ScrubConfig(24L << 20, Duration.ofSeconds(isIdleForMinutes ? 15 : 1)),
                new DivergedLimits(64L << 20, 20),
                segment);
    }

    @Override
    public SortedMap<String, String> checked(Map<String, String> given) {
        return new TreeMap<>(given);
    }

    @Override
    public String key(String name) {
        return name;
    }

    @Override
    public int level(String key) {
        return FeatureLevel.SETTINGS;
    }

    @Override
    public Settings settings(Settings first, Map<String, String> cluster, Map<String, String> node) {
        return first.with(changed(changed(first.retention(), cluster), node));
    }

    /// Returns `limits` with the retention time and size overridden by `settings`, where present.
    static Retention.Limits changed(Retention.Limits limits, Map<String, String> settings) {
        var keep = settings.get(RETENTION);
        var size = settings.get(RETENTION_SIZE);
        return new Retention.Limits(
                keep == null ? limits.keep() : Duration.ofMillis(Long.parseLong(keep)),
                size == null ? limits.maxBytes() : Long.parseLong(size),
                limits.earlyPercent(),
                limits.rejectPercent());
    }
}
