// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.peer.RocketMqMode;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// One of the systems that `bench turns` compares, written as `PRODUCT[:KEY=VALUE,...]`. `name` is that text, and
/// `settings` are configuration keys of Trijet's nodes, RocketMQ's mode, or options of the floor. Of `shape`, only the
/// flush policy applies to RocketMQ and Kafka. `commit` is the revision whose nodes run instead of this build's.
/// Immutable.
record BenchSubject(
        String name, Product product, ClusterShape shape, Map<String, String> settings, Optional<String> commit) {
    private static final String MODE = "mode";
    private static final String FLUSH = "flush";
    private static final String NODES = "nodes";
    private static final String BROKER_NAMES = "broker-names";
    private static final String COMMIT = "commit";
    private static final String CLIENT = "client";
    private static final String ROUND_MILLIS = "round-ms";

    /// The products that can be measured.
    enum Product {
        TRIJET,
        ROCKETMQ,
        KAFKA,
        FLOOR;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        private boolean accepts(String key) {
            return switch (this) {
                case TRIJET -> true;
                case ROCKETMQ -> key.equals(MODE) || key.equals(FLUSH);
                case KAFKA -> key.equals(FLUSH);
                case FLOOR -> key.equals(BROKER_NAMES) || key.equals(CLIENT) || key.equals(ROUND_MILLIS);
            };
        }
    }

    BenchSubject {
        settings = Map.copyOf(settings);
        for (var key : settings.keySet())
            if (key.contains("@") && IntStream.range(0, shape.nodes()).noneMatch(node -> key.endsWith("@n" + node)))
                throw new IllegalArgumentException(key + " names no node of " + name);
    }

    /// Parses `PRODUCT[:KEY=VALUE,...]`. Trijet defaults to the settings of `trijet up`, RocketMQ to one broker,
    /// and `floor` (the minimal baseline server) to one log. RocketMQ and Kafka do not wait for fsync by default.
    static BenchSubject parse(String text) {
        var parts = text.split(":", 2);
        var product = product(parts[0]);
        var keys = new TreeMap<String, String>();
        if (parts.length > 1) for (var pair : parts[1].split(",", -1)) put(keys, product, pair);
        boolean isPeer = product == Product.ROCKETMQ || product == Product.KAFKA;
        var mode = isPeer ? ClusterMode.SINGLE : ClusterMode.parse(take(keys, MODE, "raft"));
        var flush = flush(take(keys, FLUSH, isPeer ? "async" : "sync"));
        int nodes = count(keys, NODES, mode.defaultNodes());
        int names = count(keys, BROKER_NAMES, product == Product.FLOOR ? 1 : mode.defaultShards());
        var commit = Optional.ofNullable(keys.remove(COMMIT));
        var subject = new BenchSubject(text, product, new ClusterShape(mode, nodes, names, flush), keys, commit);
        // Report invalid values before any cluster starts.
        if (product == Product.FLOOR) subject.floorOptions();
        if (product == Product.ROCKETMQ) subject.rocketMqMode();
        return subject;
    }

    RocketMqMode rocketMqMode() {
        return RocketMqMode.parse(settings.getOrDefault(MODE, "single"));
    }

    FloorOptions floorOptions() {
        var keys = new TreeMap<>(settings);
        var client = take(keys, CLIENT, "plain");
        if (!client.equals("plain") && !client.equals("official"))
            throw new IllegalArgumentException("client must be plain or official, was '" + client + "'");
        return new FloorOptions(shape.shardCount(), client.equals("official"), count(keys, ROUND_MILLIS, 0));
    }

    private static Product product(String word) {
        return Arrays.stream(Product.values())
                .filter(product -> product.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown product '" + word + "': trijet, rocketmq, kafka or floor"));
    }

    private static void put(Map<String, String> keys, Product product, String pair) {
        var sides = pair.split("=", 2);
        if (sides.length < 2 || sides[0].isEmpty() || sides[1].isEmpty())
            throw new IllegalArgumentException("expected KEY=VALUE, was '" + pair + "'");
        if (!product.accepts(sides[0]))
            throw new IllegalArgumentException(sides[0] + " does not apply to " + product.word());
        if (keys.put(sides[0], sides[1]) != null) throw new IllegalArgumentException(sides[0] + " is given twice");
    }

    private static String take(Map<String, String> keys, String key, String otherwise) {
        var value = keys.remove(key);
        return value == null ? otherwise : value;
    }

    private static int count(Map<String, String> keys, String key, int otherwise) {
        var value = take(keys, key, Integer.toString(otherwise));
        if (!value.matches("[0-9]{1,4}"))
            throw new IllegalArgumentException(key + " must be a number from 0 to 9999, was '" + value + "'");
        return Integer.parseInt(value);
    }

    private static ClusterPlan.Flush flush(String word) {
        return switch (word) {
            case "sync" -> ClusterPlan.Flush.SYNC;
            case "async" -> ClusterPlan.Flush.ASYNC;
            default -> throw new IllegalArgumentException("flush must be sync or async, was '" + word + "'");
        };
    }
}
