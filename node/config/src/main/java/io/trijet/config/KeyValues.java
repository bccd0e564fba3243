// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.replication.ReplicationMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// Parses the values of configuration keys, and translates those of RocketMQ's keys. Each method throws
/// `IllegalArgumentException` with the expected form. Pure.
final class KeyValues {
    private static final List<String> LOG_LEVELS = List.of("off", "error", "warn", "info", "debug", "trace", "all");

    private KeyValues() {}

    static String required(String text) {
        if (text.isBlank()) throw new IllegalArgumentException("expected a value, was empty");
        return text.strip();
    }

    static String name(String text) {
        var name = required(text);
        if (!name.matches("[A-Za-z0-9_.-]{1,127}")) {
            throw new IllegalArgumentException("expected 1 to 127 letters, digits, dots, dashes or underscores");
        }
        return name;
    }

    static String logLevel(String text) {
        var level = text.strip().toLowerCase(Locale.ROOT);
        if (LOG_LEVELS.contains(level)) return level;
        throw new IllegalArgumentException("expected one of " + String.join(", ", LOG_LEVELS));
    }

    static List<String> names(String text) {
        if (text.isBlank()) return List.of();
        return List.of(text.split(",", -1)).stream().map(KeyValues::brokerName).toList();
    }

    /// Accepts every name that a running cluster can add, because a restore must list it.
    private static String brokerName(String text) {
        return NodeConfig.shardNameError(text.strip()).isEmpty() ? text.strip() : name(text);
    }

    static ReplicationMode mode(String text) {
        boolean isDLedger = text.strip().equalsIgnoreCase("dledger");
        return isDLedger ? ReplicationMode.RAFT : choice(ReplicationMode.class, text);
    }

    /// Returns the enum constant with the given name, ignoring case.
    static <E extends Enum<E>> E choice(Class<E> type, String text) {
        var names = new ArrayList<String>();
        for (var each : type.getEnumConstants()) {
            if (each.name().equalsIgnoreCase(text.strip())) return each;
            names.add(each.name().toLowerCase(Locale.ROOT));
        }
        var last = names.removeLast();
        throw new IllegalArgumentException("expected " + String.join(", ", names) + " or " + last);
    }

    static String modeOfRole(String role) {
        return switch (role.strip().toUpperCase(Locale.ROOT)) {
            case "ASYNC_MASTER" -> "async";
            case "SYNC_MASTER" -> "sync";
            default ->
                throw new IllegalArgumentException(
                        "expected ASYNC_MASTER or SYNC_MASTER: set mode, and each node determines its own role");
        };
    }

    static String modeOfDLedger(String enabled) {
        if (BooleanWords.parse(enabled)) return "raft";
        throw new IllegalArgumentException("remove it, and set mode to single, async or sync");
    }

    static String flushOfType(String type) {
        return switch (type.strip().toUpperCase(Locale.ROOT)) {
            case "SYNC_FLUSH" -> "sync";
            case "ASYNC_FLUSH" -> "async";
            default -> throw new IllegalArgumentException("expected SYNC_FLUSH or ASYNC_FLUSH");
        };
    }

    static int port(String text) {
        return new Address("any", Integer.parseInt(text.strip())).port();
    }

    static Optional<List<Integer>> ports(String text) {
        if (text.isBlank()) return Optional.empty();
        if (text.strip().equalsIgnoreCase("none")) return Optional.of(List.of());
        return Optional.of(Stream.of(text.split(",", -1)).map(KeyValues::port).toList());
    }

    static Optional<Path> path(String text) {
        return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text.strip()));
    }

    static String grpc(String text) {
        var written = text.strip();
        return written.isEmpty() || written.equalsIgnoreCase("none")
                ? written
                : Address.parse(written).toString();
    }

    static Optional<Address> address(String text) {
        boolean absent = text.isBlank() || text.strip().equalsIgnoreCase("none");
        return absent ? Optional.empty() : Optional.of(Address.parse(text.strip()));
    }

    static SequencedMap<NodeId, Address> members(String text) {
        var members = new LinkedHashMap<NodeId, Address>();
        if (text.isBlank()) return members;
        for (var entry : text.split(",", -1)) {
            int at = entry.indexOf('@');
            if (at <= 0) throw new IllegalArgumentException("expected node@host:port,..., was '" + entry + "'");
            var node = new NodeId(name(entry.substring(0, at)));
            var before = members.put(node, Address.parse(entry.substring(at + 1).strip()));
            if (before != null) throw new IllegalArgumentException("node " + node + " is listed twice");
        }
        return members;
    }
}
