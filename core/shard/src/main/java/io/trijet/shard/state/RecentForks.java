// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.Address;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Fork;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Determines from which position on a client may have read records that this log does not have. Owned by the shard's
/// lane, on every replica.
///
/// A fork applies for the duration `validate-offsets-for`, except to consumers that have been validated since. A forced
/// recovery applies to all consumers until some time after its last voter has returned.
public final class RecentForks {
    /// The key-value namespace that lists the consumers whose offsets were checked after the log may have lost
    /// data. Each key is a `consumerKey`. Its value identifies, by term, the latest lossy recovery or restore that
    /// the check covered.
    public static final String VALIDATED = "trijet.validated-consumers";

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final ShardContext context;
    private final StateMachine machine;
    private final Replication replication;
    private String parsed = "";
    private Lineage lineage = new Lineage(List.of());

    public RecentForks(ShardContext context, StateMachine machine, Replication replication) {
        this.context = context;
        this.machine = machine;
        this.replication = replication;
    }

    public Lineage lineage() {
        var text = Lineage.textIn(machine.state());
        if (!text.equals(parsed)) lineage = Lineage.of(machine.state());
        parsed = text;
        return lineage;
    }

    /// Returns the lowest position of any recent fork (a point where a lossy recovery or restore began a new log
    /// history), or empty if there is none.
    public OptionalLong lowest() {
        return lowestAfter("");
    }

    /// Returns the log position from which a consumer may have read records that a recent recovery or restore has
    /// lost. A consumer is identified by its group, topic and host. Returns empty if it is not affected, and for
    /// admin tools, which may read at any offset.
    public OptionalLong lowestFor(String group, String topic, Address client) {
        var lowest = lowest();
        if (lowest.isEmpty() || group.equals(Names.TOOLS_GROUP)) return OptionalLong.empty();
        // A mirror of an earlier version ignores offset corrections, and would stall.
        if (group.startsWith(Names.MIRROR_GROUP_PREFIX))
            return replication.recovery().checkedFrom();
        var validatedIn = machine.state().keyValues().get(VALIDATED, consumerKey(group, topic, client));
        return validatedIn == null ? lowest : lowestAfter(validatedIn);
    }

    /// Returns whether a client may have read a different record at this position before a recent lossy recovery or
    /// restore.
    public boolean mayBeReused(long position) {
        return position >= lowest().orElse(Long.MAX_VALUE);
    }

    /// Returns whether every recent fork (a point where the log may have lost its tail) was caused by promoting a
    /// slave to master.
    public boolean arePromotions() {
        return !isRecovering()
                && lineage().entries().stream()
                        .filter(this::isRecent)
                        .allMatch(entry -> entry.cause() == Fork.Cause.PROMOTION);
    }

    /// Returns true while clients may still be reading from nodes that a forced recovery excluded, whose logs may
    /// have diverged.
    public boolean isRecovering() {
        return replication.recovery().checkedFrom().isPresent();
    }

    private OptionalLong lowestAfter(String validatedTerm) {
        var lowest = replication.recovery().checkedFrom();
        var entries = lineage().entries();
        for (int index = entries.size() - 1; index >= 0; index--) {
            var entry = entries.get(index);
            if (!isRecent(entry) || Long.toString(entry.term()).equals(validatedTerm)) break;
            lowest = OptionalLong.of(Math.min(entry.position(), lowest.orElse(Long.MAX_VALUE)));
        }
        return lowest;
    }

    private boolean isRecent(Lineage.Entry entry) {
        long ageMillis = Math.max(0, context.clock().wallMillis() - entry.millis());
        return ageMillis
                < TimeUnit.NANOSECONDS.toMillis(context.config().limits().get(Limit.VALIDATE_OFFSETS_FOR));
    }

    /// Returns a consumer's key. It is an FNV-1a hash, so that it is short and reveals no names to clients that can
    /// read key-value entries.
    public static String consumerKey(String group, String topic, Address client) {
        var text = group + " " + topic + " " + client.host();
        long hash = FNV_BASIS;
        for (int index = 0; index < text.length(); index++) hash = (hash ^ text.charAt(index)) * FNV_PRIME;
        return HexFormat.of().toHexDigits(hash);
    }
}
