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
/// A fork counts for `validate-offsets-for`, except for consumers that are recorded as validated since. A forced
/// recovery counts for all consumers until some time after its last voter is back.
public final class RecentForks {
    /// The namespace of key values that has, under each `consumerKey`, the term of the generation in which that
    /// consumer was validated.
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

    /// The lowest position of a fork that counts for any client.
    public OptionalLong lowest() {
        return lowestAfter("");
    }

    /// The same for the consumers of a group and a topic on the client's host. Tools may read at any offset.
    public OptionalLong lowestFor(String group, String topic, Address client) {
        var lowest = lowest();
        if (lowest.isEmpty() || group.equals(Names.TOOLS_GROUP)) return OptionalLong.empty();
        // A mirror of an earlier version does not follow a correction, and would stall.
        if (group.startsWith(Names.MIRROR_GROUP_PREFIX))
            return replication.recovery().checkedFrom();
        var validatedIn = machine.state().keyValues().get(VALIDATED, consumerKey(group, topic, client));
        return validatedIn == null ? lowest : lowestAfter(validatedIn);
    }

    /// True if a client may know another record at this position.
    public boolean mayBeReused(long position) {
        return position >= lowest().orElse(Long.MAX_VALUE);
    }

    /// True if every fork that counts is a promotion.
    public boolean arePromotions() {
        return !isRecovering()
                && lineage().entries().stream()
                        .filter(this::isRecent)
                        .allMatch(entry -> entry.cause() == Fork.Cause.PROMOTION);
    }

    /// True while clients may still be reading from the abandoned side of a forced recovery.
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

    /// A hash (FNV-1a), so that a key is short and does not show names to the clients that may read key values.
    public static String consumerKey(String group, String topic, Address client) {
        var text = group + " " + topic + " " + client.host();
        long hash = FNV_BASIS;
        for (int index = 0; index < text.length(); index++) hash = (hash ^ text.charAt(index)) * FNV_PRIME;
        return HexFormat.of().toHexDigits(hash);
    }
}
