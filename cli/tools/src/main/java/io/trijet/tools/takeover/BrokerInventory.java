// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The inventory of one broker: its topics and consumer groups by name, without system ones, and what is pending on it.
///
/// Groups are kept verbatim, because not all of their settings can be parsed here. `statics` are topics whose queues
/// are mapped to other brokers. `deadLetters` are counted by group.
record BrokerInventory(
        String name,
        Address address,
        SortedMap<String, TopicConfig> topics,
        Set<String> statics,
        SortedMap<String, JsonObject> groups,
        Map<String, String> runtime,
        long transactions,
        SortedMap<String, Long> deadLetters) {
    static final String SCHEDULE = "scheduleMessageOffset_";

    BrokerInventory {
        topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
        statics = Set.copyOf(statics);
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        runtime = Map.copyOf(runtime);
    }

    String version() {
        return runtime.getOrDefault("brokerVersionDesc", "unknown");
    }

    /// Returns the number of pending delayed messages and retries, by delay level.
    SortedMap<Integer, Long> delayed() {
        var waiting = new TreeMap<Integer, Long>();
        runtime.forEach((name, value) -> {
            if (!name.startsWith(SCHEDULE)) return;
            var offsets = value.split(",", -1);
            long count = number(offsets[offsets.length - 1]) - number(offsets[0]);
            if (count > 0) waiting.put((int) number(name.substring(SCHEDULE.length())), count);
        });
        return waiting;
    }

    /// Returns the number of pending timer messages, which have an arbitrary delivery time. It includes those that
    /// the broker has not yet put into its timer wheel, as after an election.
    long timed() {
        return number(runtime.getOrDefault("timerCongestNum", "0"))
                + Math.max(0, number(runtime.getOrDefault("timerOffsetBehind", "0")));
    }

    /// Returns the recent rate of stored messages per second.
    double sendsPerSecond() {
        var rates = runtime.getOrDefault("putTps", "0").strip().split(" +", -1);
        try {
            return Double.parseDouble(rates[0]);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
