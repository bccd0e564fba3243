// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.protocol.text.Units;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.timer.DelayLevels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// All keys of a node's configuration, in the order in which they are printed.
///
/// RocketMQ's names for the same settings are accepted too; `RocketKeys` has its other ones.
public final class Keys {
    private static final List<Key<?>> ALL = new ArrayList<>();
    private static final List<String> LOG_LEVELS = List.of("off", "error", "warn", "info", "debug", "trace", "all");

    public static final Key<String> CLUSTER =
            key("cluster", "trijet", "name of the cluster", Keys::name).alias("brokerClusterName");
    public static final Key<String> CLUSTER_ID = key(
            "cluster-id",
            "",
            "id of the cluster, set when it is formed; empty: as in the data directory",
            String::strip);
    public static final Key<NodeId> NODE = key(
            "node",
            "n0",
            "this node; default: the member that has an address of this machine, else n0",
            text -> new NodeId(name(text)));
    public static final Key<ReplicationMode> MODE = key(
                    "mode", "single", "single, async, sync or raft (also: dledger)", Keys::mode)
            .alias("brokerRole", Keys::modeOfRole)
            .alias("enableDLegerCommitLog", Keys::modeOfDLedger);
    public static final Key<SequencedMap<NodeId, Address>> MEMBERS = key(
            "members",
            "",
            "all nodes, each with the address that the others reach it at: n0@host:port,...",
            Keys::members);
    public static final Key<SequencedMap<NodeId, Address>> BROKERS = key(
            "brokers",
            "",
            "addresses at which clients reach the other nodes: n0@host:port,...; default: the member port less 1",
            Keys::members);
    /// Empty: the default of the mode.
    public static final Key<List<String>> GROUPS = key(
                    "groups", "", "broker names of the cluster; default: " + ShardsByMode.TEXT, Keys::names)
            .alias("brokerName");
    public static final Key<Duration> HEARTBEAT = key(
            "heartbeat",
            "100ms",
            "interval of heartbeats, 10ms to 500ms; a node is suspect after 3.5 missed ones, down after 8",
            Units::duration);
    public static final Key<Duration> ELECTION_TIMEOUT_MIN = key(
            "election-timeout-min",
            "600ms",
            "mode raft: shortest time that a follower waits for its leader, and a leader for its majority",
            Units::duration);
    public static final Key<Duration> ELECTION_TIMEOUT_MAX = key(
            "election-timeout-max",
            "1200ms",
            "mode raft: longest such time, at least 1.5 times the minimum; each one is random in between",
            Units::duration);
    public static final Key<FlushMode> FLUSH = key(
                    "flush",
                    "sync",
                    "sync or async: whether a write counts after its fsync or before",
                    text -> choice(FlushMode.class, text))
            .alias("flushDiskType", Keys::flushOfType);
    public static final Key<Path> DATA = key("data", "data", "directory of the log", text -> Path.of(required(text)))
            .ofPath()
            .alias("storePathRootDir");
    public static final Key<Optional<Path>> SECRET_FILE = key(
                    "secret-file", "", "file of mode 600 with the secret that all members share", Keys::path)
            .ofPath();
    public static final Key<Address> BROKER_LISTEN = key(
            "broker-listen",
            "127.0.0.1:10911",
            "where clients connect; default with members on several machines: this node's address there, its port less 1",
            Address::parse);
    public static final Key<Integer> LISTEN_PORT = key(
                    "broker-port", "", "overrides the port of broker-listen", text -> text.isEmpty() ? -1 : port(text))
            .alias("listenPort");
    /// Empty: the default ports. An empty list: none.
    public static final Key<Optional<List<Integer>>> GROUP_PORTS = key(
            "group-ports",
            "",
            "where clients reach the broker names after the first, as 11011,11111; further ones are for names that"
                    + " come later; default: 100 above the one before; none: all at broker-listen",
            Keys::ports);
    public static final Key<Boolean> VOTER_CHANGES = key(
            "voter-changes",
            "true",
            "trijet node add, remove and replace may change the nodes of a cluster in mode raft",
            BooleanWords::parse);
    public static final Key<Boolean> VIP_CHANNEL = key(
            "vip-channel",
            "true",
            "also listen 2 ports below each client address, where RocketMQ's Dashboard connects",
            BooleanWords::parse);
    public static final Key<Optional<Address>> NAMESRV_LISTEN = key(
            "namesrv-listen", "127.0.0.1:9876", "name server address for clients; none: no name server", Keys::address);
    /// Empty: the default port, if it is free.
    public static final Key<String> GRPC_LISTEN = key(
            "grpc-listen",
            "",
            "where clients of version 5 (gRPC) connect; default: port 8081 of broker-listen's host, if it is free;"
                    + " none: nowhere",
            Keys::grpc);
    public static final Key<Optional<Address>> MEMBER_LISTEN =
            key("member-listen", "", "where members connect; default: this node's address in members", Keys::address);
    public static final Key<Optional<Address>> MEMBER_ADDRESS = key(
            "member-address",
            "",
            "where the others reach this node if members does not name it: it waits until trijet node add does",
            Keys::address);
    public static final Key<Joining> JOIN = key(
            "join",
            "manual",
            "auto: a new node that members does not name asks them to take it in, as trijet node add does",
            text -> choice(Joining.class, text));
    public static final Key<Address> HTTP_LISTEN =
            key("http-listen", "127.0.0.1:8071", "control API, health and metrics", Address::parse);
    public static final Key<Optional<Address>> HEALTH_LISTEN = key(
            "health-listen",
            "",
            "where probes get the status codes of /health/live and /health/ready without a user or TLS; empty: nowhere",
            Keys::address);
    public static final Key<String> BROKER_HOST = key(
                    "broker-host", "", "host told to clients; default: the host of broker-listen", String::strip)
            .alias("brokerIP1");
    public static final Key<Long> SEGMENT_SIZE = key(
                    "segment-size",
                    "1GiB",
                    "size of a segment of the log, equal on all members, fixed when formatted",
                    Units::bytes)
            .alias("mappedFileSizeCommitLog")
            .alias("mapedFileSizeCommitLog");
    public static final Key<Duration> RETENTION = key(
                    "retention", "72h", "age at which messages are deleted", Units::duration)
            .alias("fileReservedTime", hours -> hours + "h")
            .live();
    public static final Key<Long> RETENTION_SIZE = key(
                    "retention-size",
                    "1024TiB",
                    "size of the log above which the oldest messages are deleted",
                    Units::bytes)
            .live();
    public static final Key<Long> COPY_BYTES_PER_SECOND = key(
            "copy-bytes-per-second",
            "32MiB",
            "speed at which new and replaced replicas get the log while messages are sent, at least twice as fast as"
                    + " those come; 0: as fast as it goes",
            Units::bytes);
    public static final Key<Long> SCRUB_BYTES_PER_SECOND = key(
            "scrub-bytes-per-second",
            "8MiB",
            "speed at which the log and the kept files are checked for damage in the background; 0: off",
            Units::bytes);
    public static final Key<Duration> SCRUB_EVERY = key(
            "scrub-every", "24h", "pause between two checks of the whole log, and of all kept files", Units::duration);
    public static final Key<Long> CACHE_BYTES = key(
            "cache-bytes",
            "256MiB",
            "how much of a log's end stays in the page cache; older messages are read from the disk",
            Units::bytes);
    public static final Key<Long> DIVERGED_BYTES = key(
            "diverged-bytes",
            "4GiB",
            "total size of the cut tails kept in diverged/; the oldest are deleted first",
            Units::bytes);
    public static final Key<Integer> DIVERGED_COUNT =
            key("diverged-count", "100", "how many cut tails are kept in diverged/, at least 1", Integer::valueOf);
    public static final Key<DelayLevels> MESSAGE_DELAY_LEVEL = key(
                    "message-delay-level",
                    "",
                    "delays that messages name by number, and retries wait from the third on; default: "
                            + DelayLevels.DEFAULT,
                    text -> text.isBlank() ? DelayLevels.DEFAULT : DelayLevels.parse(text))
            .alias("messageDelayLevel");
    public static final Key<Duration> MAX_DELAY = key(
                    "max-delay", "72h", "how far ahead a message may name its own time", Units::duration)
            .alias("timerMaxDelaySec", seconds -> seconds + "s")
            .live();
    public static final Key<Boolean> RECALL_MESSAGES = key(
                    "recall-messages",
                    "true",
                    "a producer may take back a message that waits for its time",
                    BooleanWords::parse)
            .alias("recallMessageEnable")
            .live();
    public static final Key<Optional<Duration>> RETRY_DELAY = key(
                    "retry-delay",
                    "",
                    "how long after a consumer failed with a message it gets it again; default: longer each time, by level",
                    text -> text.isBlank() ? Optional.<Duration>empty() : Optional.of(Units.duration(text)))
            .live();
    public static final Key<Duration> TRANSACTION_TIMEOUT = key(
                    "transaction-timeout",
                    "6s",
                    "time after which a producer is asked for the outcome of an undecided transaction",
                    Units::duration)
            .alias("transactionTimeOut", millis -> millis + "ms")
            .live();
    public static final Key<Duration> TRANSACTION_CHECK_INTERVAL = key(
                    "transaction-check-interval", "30s", "interval of further such questions", Units::duration)
            .alias("transactionCheckInterval", millis -> millis + "ms")
            .live();
    public static final Key<Integer> TRANSACTION_CHECK_MAX = key(
                    "transaction-check-max",
                    "15",
                    "number of such questions; then the message goes to TRANS_CHECK_MAX_TIME_TOPIC",
                    Integer::valueOf)
            .alias("transactionCheckMax")
            .live();
    public static final Key<Duration> SLAVE_TIMEOUT = key(
                    "slave-timeout",
                    "2500ms",
                    "how long a send waits for a replica in mode sync, at most 5s",
                    Units::duration)
            .alias("syncFlushTimeout", millis -> millis + "ms")
            .alias("slaveTimeout", millis -> millis + "ms");
    public static final Key<Duration> REPAIR_AFTER = key(
                    "repair-after",
                    "30m",
                    "a node that is away for so long has its copies made again on others, if not all have all; 0s: never",
                    Units::duration)
            .live();
    public static final Key<Duration> BALANCE_AFTER = key(
                    "balance-after",
                    "10m",
                    "when disks are unevenly used for so long, a copy moves, if not all have all; 0s: never",
                    Units::duration)
            .live();
    public static final Key<Duration> ADD_BROKER_NAMES_AFTER = key(
                    "add-broker-names-after",
                    "30s",
                    "so long after nodes were added the cluster gets a broker name for each, if not all have all; 0s: never",
                    Units::duration)
            .live();
    public static final Key<Boolean> AUTO_CREATE_TOPICS = key(
                    "auto-create-topics", "true", "a send creates its topic", BooleanWords::parse)
            .alias("autoCreateTopicEnable")
            .live();
    public static final Key<Boolean> AUTO_CREATE_GROUPS = key(
                    "auto-create-groups", "true", "a consumer creates its group", BooleanWords::parse)
            .alias("autoCreateSubscriptionGroup")
            .live();
    public static final Key<Integer> TOPIC_QUEUES = key(
                    "topic-queues", "8", "queues of a topic created by a send, at most", Integer::valueOf)
            .alias("defaultTopicQueueNums")
            .live();
    public static final Key<Long> MAX_MESSAGE =
            key("max-message", "4MiB", "longest message body", Units::bytes).alias("maxMessageSize");
    public static final Key<Integer> MAX_CONNECTIONS =
            key("max-connections", "10000", "client connections open at once", Integer::valueOf);
    public static final Key<Integer> FILES_KEPT = key(
            "files-kept", "512", "open files (of ulimit -n) that are reserved for the node itself", Integer::valueOf);
    public static final Key<Long> FRAME_LIMIT = key("frame-limit", "16MiB", "longest frame of a client", Units::bytes);
    public static final Key<Long> UNFINISHED_LIMIT =
            key("unfinished-limit", "64MiB", "memory for incomplete frames of all clients", Units::bytes);
    public static final Key<Duration> FRAME_DEADLINE =
            key("frame-deadline", "30s", "longest time from a frame's first byte to its last", Units::duration);
    public static final Key<Duration> IDLE_TIMEOUT = key(
                    "idle-timeout", "120s", "a client connection without traffic is closed", Units::duration)
            .alias("serverChannelMaxIdleTimeSeconds", seconds -> seconds + "s");
    public static final Key<Long> OUTBOUND_PAUSE =
            key("outbound-pause", "4MiB", "bytes waiting for one client, above which its requests wait", Units::bytes);
    public static final Key<Long> OUTBOUND_LIMIT =
            key("outbound-limit", "64MiB", "bytes waiting for one client, above which it is closed", Units::bytes);
    public static final Key<Long> OUTBOUND_TOTAL = key(
            "outbound-total",
            "64MiB",
            "bytes waiting for all clients of an event loop, above which requests of slow readers wait",
            Units::bytes);
    public static final Key<Duration> STALLED_TIMEOUT =
            key("stalled-timeout", "60s", "a client that does not read its answers is closed", Units::duration);
    public static final Key<String> LOG_LEVEL = key(
                    "log-level", "info", "how much is logged: error, warn, info, debug or trace", Keys::logLevel)
            .live();
    public static final Key<LogFormat> LOG_FORMAT = key(
            "log-format",
            "text",
            "text or json: how lines of the log and of audit-file are written",
            text -> choice(LogFormat.class, text));
    public static final Key<Integer> LOOPS = key("loops", "1", "event loops", Integer::valueOf);
    public static final Key<Integer> LANE_LIMIT =
            key("lane-limit", "10000", "requests from other loops that may wait for a broker name", Integer::valueOf);

    private Keys() {}

    static List<Key<?>> all() {
        return Stream.of(
                        ALL,
                        BalancerKeys.all(),
                        SiteKeys.all(),
                        ArchiveKeys.all(),
                        RegistrationKeys.all(),
                        AccessKeys.all(),
                        LoginKeys.all(),
                        TlsKeys.all(),
                        LimitKeys.all())
                .flatMap(List::stream)
                .toList();
    }

    private static <T> Key<T> key(String name, String defaultText, String meaning, Function<String, T> reader) {
        var key = new Key<>(name, defaultText, meaning, reader);
        ALL.add(key);
        return key;
    }

    private static String required(String text) {
        if (text.isBlank()) throw new IllegalArgumentException("expected a value, was empty");
        return text.strip();
    }

    private static String name(String text) {
        var name = required(text);
        if (!name.matches("[A-Za-z0-9_.-]{1,127}")) {
            throw new IllegalArgumentException("expected 1 to 127 letters, digits, dots, dashes or underscores");
        }
        return name;
    }

    private static String logLevel(String text) {
        var level = text.strip().toLowerCase(Locale.ROOT);
        if (LOG_LEVELS.contains(level)) return level;
        throw new IllegalArgumentException("expected one of " + String.join(", ", LOG_LEVELS));
    }

    /// Who has a new node taken into its cluster: an operator, or the node itself.
    public enum Joining {
        MANUAL,
        AUTO
    }

    private static List<String> names(String text) {
        if (text.isBlank()) return List.of();
        return List.of(text.split(",", -1)).stream().map(Keys::name).toList();
    }

    private static ReplicationMode mode(String text) {
        boolean isDLedger = text.strip().equalsIgnoreCase("dledger");
        return isDLedger ? ReplicationMode.RAFT : choice(ReplicationMode.class, text);
    }

    /// The constant with this name, in any case.
    static <E extends Enum<E>> E choice(Class<E> type, String text) {
        var names = new ArrayList<String>();
        for (var each : type.getEnumConstants()) {
            if (each.name().equalsIgnoreCase(text.strip())) return each;
            names.add(each.name().toLowerCase(Locale.ROOT));
        }
        var last = names.removeLast();
        throw new IllegalArgumentException("expected " + String.join(", ", names) + " or " + last);
    }

    private static String modeOfRole(String role) {
        return switch (role.strip().toUpperCase(Locale.ROOT)) {
            case "ASYNC_MASTER" -> "async";
            case "SYNC_MASTER" -> "sync";
            default ->
                throw new IllegalArgumentException(
                        "expected ASYNC_MASTER or SYNC_MASTER: set mode, and every node finds its role itself");
        };
    }

    private static String modeOfDLedger(String enabled) {
        if (BooleanWords.parse(enabled)) return "raft";
        throw new IllegalArgumentException("leave it away, and set mode to single, async or sync");
    }

    private static String flushOfType(String type) {
        return switch (type.strip().toUpperCase(Locale.ROOT)) {
            case "SYNC_FLUSH" -> "sync";
            case "ASYNC_FLUSH" -> "async";
            default -> throw new IllegalArgumentException("expected SYNC_FLUSH or ASYNC_FLUSH");
        };
    }

    static int port(String text) {
        return new Address("any", Integer.parseInt(text.strip())).port();
    }

    private static Optional<List<Integer>> ports(String text) {
        if (text.isBlank()) return Optional.empty();
        if (text.strip().equalsIgnoreCase("none")) return Optional.of(List.of());
        return Optional.of(Stream.of(text.split(",", -1)).map(Keys::port).toList());
    }

    static Optional<Path> path(String text) {
        return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text.strip()));
    }

    private static String grpc(String text) {
        var written = text.strip();
        return written.isEmpty() || written.equalsIgnoreCase("none")
                ? written
                : Address.parse(written).toString();
    }

    private static Optional<Address> address(String text) {
        boolean absent = text.isBlank() || text.strip().equalsIgnoreCase("none");
        return absent ? Optional.empty() : Optional.of(Address.parse(text.strip()));
    }

    private static SequencedMap<NodeId, Address> members(String text) {
        var members = new LinkedHashMap<NodeId, Address>();
        if (text.isBlank()) return members;
        for (var entry : text.split(",", -1)) {
            int at = entry.indexOf('@');
            if (at <= 0) throw new IllegalArgumentException("expected node@host:port,..., was '" + entry + "'");
            var node = new NodeId(name(entry.substring(0, at)));
            var before = members.put(node, Address.parse(entry.substring(at + 1).strip()));
            if (before != null) throw new IllegalArgumentException("node " + node + " is named twice");
        }
        return members;
    }
}
