// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.replication.Fork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The generations of a shard's log after the first, oldest first. Immutable.
///
/// They are stored as one key-value entry, which every version can read and keeps in its snapshots and backups. The
/// value has one line per generation: `cause term position millis`.
public record Lineage(List<Entry> entries) {
    public static final String NAMESPACE = "trijet.generations";

    /// The maximum number of lossy recoveries and restores that are remembered; the oldest are discarded.
    static final int MAX_ENTRIES = 32;

    private static final String KEY = "all";
    private static final Pattern LINE = Pattern.compile("([A-Z]+) ([0-9]{1,18}) ([0-9]{1,18}) (-?[0-9]{1,18})");

    /// A generation: a new log history that began at `position` after possible data loss. A leader recorded it in
    /// `term`, at the time `millis`.
    public record Entry(Fork.Cause cause, long term, long position, long millis) {
        private String line() {
            return cause.name() + " " + term + " " + position + " " + millis;
        }
    }

    public Lineage {
        entries = List.copyOf(entries);
    }

    public static Lineage of(BrokerState state) {
        return new Lineage(
                textIn(state).lines().flatMap(line -> parse(line).stream()).toList());
    }

    static String textIn(BrokerState state) {
        var text = state.keyValues().get(NAMESPACE, KEY);
        return text == null ? "" : text;
    }

    private static Optional<Entry> parse(String line) {
        var parts = LINE.matcher(line);
        if (!parts.matches()) return Optional.empty();
        return Arrays.stream(Fork.Cause.values())
                .filter(cause -> cause.name().equals(parts.group(1)))
                .findFirst()
                .map(cause -> new Entry(
                        cause,
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4))));
    }

    /// Returns the term in which the latest lossy recovery or restore was recorded, or 0 if there was none.
    public long lastTerm() {
        return entries.isEmpty() ? 0 : entries.getLast().term;
    }

    /// Returns the state change that records a new generation (a log history begun by a lossy recovery or restore).
    public StateChange adding(Entry entry) {
        var longer = new ArrayList<>(entries);
        longer.add(entry);
        var lines =
                longer.stream().skip(Math.max(0, longer.size() - MAX_ENTRIES)).map(Entry::line);
        return new StateChange.KeyValuePut(NAMESPACE, KEY, lines.collect(Collectors.joining("\n")));
    }
}
