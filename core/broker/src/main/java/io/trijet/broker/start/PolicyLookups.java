// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;

/// Learns a group's start policy from its client. Owned by the shard's lane.
///
/// A remoting client never sends its policy. It applies it after the response "not found", by asking at once for the
/// queue's end or for the offset of a time. Those requests name no group, so they are matched by connection and queue.
public final class PolicyLookups implements Feature {
    /// The maximum number of expected lookups. A client that finds no room is asked again at its next query.
    private static final Tunable MAX_OPEN = new Tunable("PolicyLookups.MAX_OPEN", 4096, 64);

    private static final long OPEN_NANOS = 3_000_000_000L;
    /// The estimated heap size of an entry, including names of the usual maximum length.
    private static final int ENTRY_BYTES = 700;

    private record Asked(Address client, QueueKey queue) {}

    /// `group` is empty if the client was asked for several groups, so that its answer belongs to any of them.
    private record Expected(Optional<String> group, long end, long askedNanos) {}

    private final ShardContext context;
    private final GroupStarts starts;
    private final MemoryAccount memory;
    private final SequencedMap<Asked, Expected> open = new LinkedHashMap<>();

    public PolicyLookups(ShardContext context, GroupStarts starts) {
        this.context = context;
        this.starts = starts;
        memory = context.account(MemoryHolder.CONSUMER_NOTES);
    }

    /// Called when a client is told that its group has no offset in the queue, because `start` is not decided.
    public void asked(Address client, String group, QueueKey queue, ShardStart start) {
        var earlier = take(client, queue);
        if (!starts.hasMembers(group) || open.size() >= context.tuned(MAX_OPEN) || !memory.hasRoom(ENTRY_BYTES)) return;
        var named = Optional.of(group);
        boolean isAmbiguous =
                earlier.filter(expected -> !expected.group.equals(named)).isPresent();
        long end = starts.offsetIn(queue, start);
        open.put(new Asked(client, queue), new Expected(isAmbiguous ? Optional.empty() : named, end, now()));
        account();
    }

    /// Called when a client asks for the queue's end. If it is about to start there, returns the offset that it
    /// must get instead: the end when its group first asked.
    public OptionalLong wantsEnd(Address client, QueueKey queue) {
        var expected = take(client, queue).filter(known -> known.group.isPresent());
        expected.ifPresent(known -> decide(known, queue, Policy.END, 0));
        return expected.map(known -> OptionalLong.of(known.end)).orElse(OptionalLong.empty());
    }

    /// Called when a client asks for the queue's first offset at or after a time.
    public void wantsTime(Address client, QueueKey queue, long millis) {
        take(client, queue).ifPresent(expected -> decide(expected, queue, Policy.TIME, millis));
    }

    /// Called when a client asks for the queue's oldest offset. It is about to seek, so its next request for the end
    /// shows no policy.
    public void wantsOldest(Address client, QueueKey queue) {
        var _ = take(client, queue);
    }

    private void decide(Expected expected, QueueKey queue, Policy policy, long millis) {
        var asker = expected.group.filter(group -> starts.showsPolicy(group, queue.topic()));
        asker.ifPresent(group -> starts.find(
                new StartOptions(group, queue.topic(), policy, millis),
                false,
                start -> start.ifPresent(known -> starts.adopt(group, queue.topic(), known))));
    }

    private Optional<Expected> take(Address client, QueueKey queue) {
        if (open.isEmpty()) return Optional.empty();
        var expected = Optional.ofNullable(open.remove(new Asked(client, queue)));
        account();
        return expected.filter(this::isOpen);
    }

    @Override
    public void everySecond() {
        while (!open.isEmpty() && !isOpen(open.firstEntry().getValue())) open.pollFirstEntry();
        account();
    }

    private boolean isOpen(Expected expected) {
        return now() - expected.askedNanos < OPEN_NANOS;
    }

    private long now() {
        return context.clock().nanos();
    }

    private void account() {
        memory.set((long) ENTRY_BYTES * open.size());
    }
}
