// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides the changes that give new nodes their share of storage and load. Pure.
public final class GrowthRule {
    private static final int DEFAULT_REPLICATION_FACTOR = 3;
    private static final Pattern LETTERED = Pattern.compile("(.*[-_])[a-z]");
    /// The maximum length of a generated name's prefix, which leaves room for a suffix.
    private static final int MAX_STEM_CHARS = NodeConfig.MAX_SHARD_CHARS - 10;

    private GrowthRule() {}

    /// Returns the default replication factor after the number of voters changes. A cluster that grows beyond three
    /// nodes stays at three replicas. A cluster that already had more than three nodes keeps its setting, since it
    /// was meant to tolerate more failures.
    public static int replicationFactor(NodeList before, int voters) {
        int replicationFactor = before.placement().replicationFactor();
        boolean outgrows =
                before.with(Role.VOTER).size() <= DEFAULT_REPLICATION_FACTOR && voters > DEFAULT_REPLICATION_FACTOR;
        return replicationFactor == 0 && outgrows ? DEFAULT_REPLICATION_FACTOR : replicationFactor;
    }

    /// Returns names for the shards that a grown cluster should add, avoiding the names in `present` and `taken`.
    /// The goal is one shard per node in addition to the first shard, so that leaders and replicas divide evenly.
    static List<String> shards(NodeList list, List<String> present, Set<String> taken) {
        int voters = list.with(Role.VOTER).size();
        int replicationFactor = list.placement().replicationFactor();
        int missing = Math.min(NodeConfig.MAX_SHARDS, 1 + voters) - present.size();
        if (replicationFactor == 0 || voters <= replicationFactor || missing <= 0) return List.of();
        return namesLike(present.getFirst())
                .filter(name -> !present.contains(name) && !taken.contains(name))
                .limit(missing)
                .toList();
    }

    /// Generates shard names in the style of `first`. `broker-a` yields `broker-b` to `broker-z`, then numbers;
    /// `orders` yields `orders-b` and so on.
    private static Stream<String> namesLike(String first) {
        var lettered = LETTERED.matcher(first);
        var whole = lettered.matches() ? lettered.group(1) : first + "-";
        var stem = whole.substring(0, Math.min(whole.length(), MAX_STEM_CHARS));
        return IntStream.iterate(1, place -> place + 1)
                .mapToObj(place -> place < 26 ? stem + (char) ('a' + place) : stem + (place + 1));
    }
}
