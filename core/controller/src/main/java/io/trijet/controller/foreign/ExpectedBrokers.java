// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.foreign;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.protocol.HeapBytes;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The names of the brokers that were registered when this node stopped or shut out its clients, stored in a file in
/// the data directory. Until they have registered again, or had time to, routes would be incomplete, and a consumer
/// that received such a route would drop the queues of those brokers.
///
/// Owned by the first shard's lane.
final class ExpectedBrokers {
    static final String FILE = "foreign-brokers";
    /// How long to wait for the expected brokers, which register every 30 s.
    static final long TIMEOUT_NANOS = 35_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(ExpectedBrokers.class);

    private final Disk data;
    private final Clock clock;
    private final TreeSet<String> names = new TreeSet<>();
    private long sinceNanos;
    private boolean isAwaiting;

    /// Loads the names from `FILE`, which has one name per line, and starts waiting for them.
    ExpectedBrokers(Disk data, Clock clock) throws IOException {
        this.data = data;
        this.clock = clock;
        if (data.exists(FILE)) {
            var text = HeapBytes.text(data.read(FILE));
            text.lines().filter(line -> !line.isBlank()).forEach(names::add);
        }
        await();
    }

    /// Starts waiting for all expected brokers to register again.
    void await() {
        sinceNanos = clock.nanos();
        isAwaiting = true;
    }

    /// Returns whether routes can be served, because all expected brokers have registered or the wait has timed
    /// out. Forgets brokers that missed the timeout.
    boolean areBack(Set<String> registered) {
        if (!isAwaiting) return true;
        boolean isOver = clock.nanos() - sinceNanos >= TIMEOUT_NANOS;
        if (!isOver && !registered.containsAll(names)) return false;
        isAwaiting = false;
        if (names.retainAll(registered)) write();
        return true;
    }

    /// Adds a broker name. If there are then more than `maxCount`, drops those that are no longer registered.
    void add(String name, Set<String> registered, int maxCount) {
        if (!names.add(name)) return;
        if (names.size() > maxCount) names.retainAll(registered);
        write();
    }

    void remove(String name) {
        if (names.remove(name)) write();
    }

    /// Saves the names. A failure is only logged: after a restart, the node would wait for too few or too many
    /// brokers.
    private void write() {
        var text = String.join("\n", names);
        try {
            data.replace(FILE, HeapBytes.of(text));
        } catch (IOException e) {
            LOG.warn("file {} in the data directory is out of date reason=\"{}\"", FILE, e.toString());
        }
    }
}
