// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.replication.FeatureLevel;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalInt;

/// The table of a broker's limits and intervals. Each row has the default and the maximum. A row with a text is a
/// configuration key, and also has the feature level from which it can change at runtime, or `STARTUP`.
///
/// The level of a new key is the one that adds it, because a node ignores all dynamic settings if it cannot read one. A
/// request that exceeds a limit is rejected with the limit's name. The minimum is 1.
public enum Limit {
    MAX_TOPICS(50_000, 1_000_000, FeatureLevel.SETTINGS, "topics, including the retry topic of each consumer group"),
    MAX_QUEUES_PER_TOPIC(1024, 65_536, FeatureLevel.SETTINGS, "queues per topic"),
    MAX_SUBSCRIPTION_GROUPS(20_000, 1_000_000, FeatureLevel.SETTINGS, "consumer groups"),
    MAX_KEY_VALUES(10_000, 1_000_000, FeatureLevel.SETTINGS, "key-value entries of the name server"),
    MAX_SETTINGS(
            20_000,
            1_000_000,
            FeatureLevel.SETTINGS,
            "settings changed while the cluster runs, over all users and topics"),
    MAX_FOREIGN_BROKERS(
            100, 10_000, FeatureLevel.SETTINGS, "brokers of other clusters that are registered with this node"),
    MAX_FOREIGN_TOPICS(
            100_000, 1_000_000, FeatureLevel.SETTINGS, "topics of those brokers, counted once per broker name"),
    MAX_CONSUMER_OFFSETS(
            250_000,
            10_000_000,
            FeatureLevel.SETTINGS,
            "offsets of all consumer groups in the queues of one broker name"),
    MAX_QUEUE_LOCKS(
            250_000, 10_000_000, FeatureLevel.SETTINGS, "queues of one broker name locked for ordered consumers"),
    MAX_UNACKNOWLEDGED_COUNT(100_000, 10_000_000, Limit.STARTUP, "sends waiting for acknowledgement, per broker name"),
    MAX_UNACKNOWLEDGED_BYTES(256L << 20, Limit.STARTUP, "memory for these sends"),
    MAX_DELAYED_MESSAGES(10_000_000, 100_000_000, FeatureLevel.SETTINGS, "pending delayed messages, per broker name"),
    MAX_DELAYED_BYTES(1L << 50, FeatureLevel.ACCOUNTS, "size of these messages"),
    MAX_CLIENTS(20_000, 10_000_000, FeatureLevel.SETTINGS, "clients registered at this node"),
    MAX_GROUPS_PER_CLIENT(256, 1_000_000, FeatureLevel.SETTINGS, "groups in one heartbeat of a client"),
    MAX_SUBSCRIPTIONS_PER_GROUP(1024, 1_000_000, FeatureLevel.SETTINGS, "subscriptions of a client in one group"),
    MAX_REGISTERED_BYTES(32L << 20, FeatureLevel.SETTINGS, "memory for all registered clients"),
    MAX_WAITING_PULLS(100_000, 10_000_000, Limit.STARTUP, "pulls that wait for messages, per broker name"),
    MAX_WAITING_PULLS_PER_CONNECTION(20_000, 10_000_000, Limit.STARTUP, "waiting pulls per connection"),
    MAX_CALLS_PER_CONNECTION(20_000, 10_000_000, Limit.STARTUP, "calls in progress on one connection of a gRPC client"),
    MAX_WAITING_PULL_BYTES(128L << 20, Limit.STARTUP, "memory for waiting pulls"),
    MAX_INVISIBLE_PER_GROUP(
            1_000_000,
            100_000_000,
            FeatureLevel.SETTINGS,
            "messages that a consumer group has popped and not acknowledged"),
    MAX_PENDING_TRANSACTIONS(100_000, 1_000_000, FeatureLevel.SETTINGS, "undecided half messages, per broker name"),
    MAX_FORWARDED(10_000, 1_000_000, Limit.STARTUP, "requests that are being forwarded to other nodes"),
    MAX_FORWARDED_BYTES(64L << 20, Limit.STARTUP, "memory for these requests"),
    MAX_PARKED(10_000, 1_000_000, Limit.STARTUP, "requests that wait for a leader or a topic"),
    MAX_PARKED_BYTES(64L << 20, Limit.STARTUP, "memory for these requests"),
    ARCHIVE_AFTER(
            4L << 30,
            FeatureLevel.SETTINGS,
            "kept messages on a node's disk, per broker name,"
                    + " above which the oldest are stored only in the archive, if there is one"),
    /// The maximum is the largest `pullBatchSize` of the official push consumer. A response is read in one task.
    MAX_PULL_MESSAGES(32, 1024, FeatureLevel.ACCOUNTS, "messages in one pull response, at most 1024"),
    /// The maximum is half of the largest frame that official clients accept.
    MAX_PULL_BYTES(Unit.BYTES, 256 << 10, 8 << 20, FeatureLevel.ACCOUNTS, "size of one pull response, at most 8MiB"),
    /// The maximum number of messages that a filter scans for one response.
    MAX_PULL_SCANNED(16_384, 1 << 20),
    /// The lag behind the log end at which a consumer is redirected to a follower.
    FOLLOWER_READ_BYTES(512L << 20),
    /// The log growth that triggers a checkpoint, regardless of `CHECKPOINT_INTERVAL`.
    CHECKPOINT_LOG_BYTES(256L << 20),
    CHECKPOINT_INTERVAL(Duration.ofSeconds(5), Duration.ofHours(1)),
    /// The interval between log retention checks.
    RETENTION_INTERVAL(Duration.ofSeconds(10), Duration.ofHours(1)),
    /// How long a send waits to be committed in the modes that use no quorum. Official clients time out after 3 s.
    SLAVE_TIMEOUT(
            Duration.ofMillis(2500),
            Duration.ofSeconds(5),
            Zero.INVALID,
            Limit.STARTUP,
            "mode sync: how long a send waits for a replica, at most 5s"),
    /// How long consumer offset commits are batched before they are appended to the log.
    OFFSET_BATCH(Duration.ofMillis(200), Duration.ofSeconds(10)),
    /// How long a pull waits for messages. The official client gives up after 30 s.
    MAX_PULL_HOLD(Duration.ofSeconds(20), Duration.ofSeconds(25)),
    /// The time without a heartbeat after which a client's registration expires.
    CLIENT_EXPIRY(Duration.ofMinutes(2), Duration.ofHours(1)),
    /// How long a send may be queued behind other sends on the same connection. Official clients time out after 3
    /// s.
    MAX_SEND_WAIT(
            Duration.ofMillis(1500),
            Duration.ofDays(3650),
            Zero.LONGEST,
            FeatureLevel.SETTINGS,
            "under overload, how long a remoting send may wait behind others of its connection; 0s: no limit"),
    /// How long a send waits for a leader.
    SEND_PARKING(Duration.ofSeconds(2), Duration.ofMillis(2900)),
    /// How long a forwarded or parked request may wait for its response before its connection is closed. Official
    /// clients time out after 3 s.
    REQUEST_BUDGET(Duration.ofMillis(2500), Duration.ofMillis(2900)),
    /// How long a node must be down before its replicas are rebuilt on other nodes.
    REPAIR_AFTER(
            Duration.ofMinutes(30),
            Duration.ofDays(3650),
            Zero.LONGEST,
            FeatureLevel.SETTINGS,
            "downtime after which a node's replicas are recreated elsewhere,"
                    + " if the replication factor is below the number of nodes; 0s: never"),
    /// How long disk usage must be uneven before replicas are moved.
    BALANCE_AFTER(
            Duration.ofMinutes(10),
            Duration.ofDays(3650),
            Zero.LONGEST,
            FeatureLevel.SETTINGS,
            "how long disk usage stays uneven before a replica moves,"
                    + " if the replication factor is below the number of nodes; 0s: never"),
    /// How long a cluster must have too few shards for its number of nodes before shards are added.
    ADD_BROKER_NAMES_AFTER(
            Duration.ofSeconds(30),
            Duration.ofDays(3650),
            Zero.LONGEST,
            FeatureLevel.SETTINGS,
            "delay until each added node gets a new broker name,"
                    + " if the replication factor is below the number of nodes; 0s: never"),
    /// The longest interval at which a client refreshes its routes or rebalances its queues.
    ROUTE_REFRESH(
            Duration.ofSeconds(30),
            Duration.ofHours(1),
            Zero.INVALID,
            Limit.STARTUP,
            "clients' longest route polling or rebalancing interval"),
    /// How long an object stays in the archive after the cluster stops using it, because backups may still need it.
    ARCHIVE_GRACE(
            Duration.ofDays(7),
            Duration.ofDays(3650),
            Zero.INVALID,
            FeatureLevel.SETTINGS,
            "how long expired objects stay archived, so that older backups remain restorable"),
    /// How long consumer offsets are validated after a forced recovery or restore, which may have lost the end of
    /// the log.
    VALIDATE_OFFSETS_FOR(
            Duration.ofDays(7),
            Duration.ofDays(3650),
            Zero.SHORTEST,
            FeatureLevel.ACCOUNTS,
            "how long consumer offsets are validated after data loss"),
    /// How long a route request waits for an election.
    ROUTE_HOLD(Duration.ofSeconds(2), Duration.ofMillis(2900));

    /// Stands in place of a level for a key that components read only when they are constructed.
    private static final int STARTUP = 0;

    /// What a configured value of 0 stands for.
    private enum Zero {
        INVALID,
        SHORTEST,
        LONGEST
    }

    /// Unit of a limit's value.
    public enum Unit {
        COUNT,
        BYTES,
        NANOS
    }

    private final Unit unit;
    private final long standard;
    private final long max;
    private final Zero zero;
    private final int liveLevel;
    private final String meaning;

    Limit(int standard, int max) {
        this(standard, max, STARTUP, "");
    }

    Limit(int standard, int max, int liveLevel, String meaning) {
        this(Unit.COUNT, standard, max, liveLevel, meaning);
    }

    Limit(long standard) {
        this(standard, STARTUP, "");
    }

    Limit(long standard, int liveLevel, String meaning) {
        this(Unit.BYTES, standard, Long.MAX_VALUE, liveLevel, meaning);
    }

    Limit(Duration standard, Duration max) {
        this(standard, max, Zero.INVALID, STARTUP, "");
    }

    Limit(Duration standard, Duration max, Zero zero, int liveLevel, String meaning) {
        this(Unit.NANOS, standard.toNanos(), max.toNanos(), zero, liveLevel, meaning);
    }

    Limit(Unit unit, long standard, long max, int liveLevel, String meaning) {
        this(unit, standard, max, Zero.INVALID, liveLevel, meaning);
    }

    Limit(Unit unit, long standard, long max, Zero zero, int liveLevel, String meaning) {
        this.unit = unit;
        this.standard = standard;
        this.max = max;
        this.zero = zero;
        this.liveLevel = liveLevel;
        this.meaning = meaning;
    }

    /// Returns the limit's name in error messages and in the configuration.
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Unit unit() {
        return unit;
    }

    /// Returns the default value.
    public long standard() {
        return standard;
    }

    public long max() {
        return max;
    }

    /// Returns a human-readable description, or an empty string if the limit has no configuration key.
    public String meaning() {
        return meaning;
    }

    /// Returns the feature level from which the key can change at runtime; empty if it needs a restart.
    public OptionalInt liveLevel() {
        return liveLevel == STARTUP ? OptionalInt.empty() : OptionalInt.of(liveLevel);
    }

    /// Returns the time that a configured one stands for.
    public Duration effective(Duration configured) {
        if (!configured.isZero()) return configured;
        return switch (zero) {
            case INVALID -> configured;
            case SHORTEST -> Duration.ofNanos(1);
            case LONGEST -> Duration.ofNanos(max);
        };
    }

    void check(long value) {
        if (value >= 1 && value <= max) return;
        throw new IllegalArgumentException(
                unit == Unit.NANOS
                        ? key() + " must be above 0 and at most " + Duration.ofNanos(max) + ", was "
                                + Duration.ofNanos(value)
                        : key() + " must be 1 to " + max + ", was " + value);
    }
}
