// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Fuzzes state changes as they are stored in the log. A decoded change must survive an encode and decode round trip
/// unchanged, and is then applied.
public final class StateChangeAttack implements FuzzTarget {
    @Override
    public void attack(byte[] input) {
        try {
            var change = StateChangeCodec.decode(MemorySegment.ofArray(input));
            var again = StateChangeCodec.decode(MemorySegment.ofArray(StateChangeCodec.encode(change)));
            if (!again.equals(change))
                throw new AssertionError("decoded " + change + ", but the round trip gave " + again);
            new BrokerState().after(change);
        } catch (UnknownStateException e) {
            if (e.getMessage() == null) throw new AssertionError("rejected without a message", e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        var queue = new QueueKey("T", 0);
        var policy = AclInfo.entry("Topic:a*", List.of("Pub", "All"), List.of("10.0.0.0/8", "::1"), "Deny");
        var offsets = List.of(new StateChange.GroupOffset("g", queue, 7));
        return Stream.of(
                        new StateChange.TopicsPut(
                                List.of(new TopicConfig("T", 4, 4, 6, 0, false, new TreeMap<>(Map.of("a", "b"))))),
                        new StateChange.TopicsDeleted(List.of("T", "U")),
                        new StateChange.GroupsPut(List.of(GroupConfig.named("g"))),
                        new StateChange.GroupDeleted("g", true),
                        new StateChange.OffsetsCommitted(offsets),
                        new StateChange.OffsetsReset(offsets),
                        new StateChange.ResetTaken("g", queue),
                        new StateChange.Dropped(
                                Optional.of(new StateChange.OffsetsReset(offsets)),
                                List.of(Drop.of("g", "T", DropReason.RESET, 7)),
                                offsets),
                        new StateChange.DropsForgotten(7),
                        new StateChange.GroupStarted("g", "T", List.of(8, 0, 4)),
                        new StateChange.StartStored(
                                "g", "T", new GroupStart(true, List.of(List.of(0L, 700L), List.of()))),
                        new StateChange.QueueBegan(new QueueKey("T", 1), 500),
                        new StateChange.TopicLeft("g", "T", Departure.UNSUBSCRIBED),
                        new StateChange.TopicResumed("g", "T"),
                        new StateChange.TopicRemoved("g", "T"),
                        new StateChange.FilterPassed("g", queue, new FilteredRange(7, 9)),
                        new StateChange.KeyValuePut("ns", "key", "value"),
                        new StateChange.KeyValueDeleted("ns", "key"),
                        new StateChange.QueuesLocked("g", "c", List.of(queue)),
                        new StateChange.QueuesUnlocked("g", List.of(queue)),
                        new StateChange.UserPut(new User("ann", "plain:secret", true, false)),
                        new StateChange.UserPut(new User("ann", "plain:one", true, false).rotated("plain:two", 7)),
                        new StateChange.SecretsUsed(List.of(new SecretUse("ann", 1, 0))),
                        new StateChange.UserDeleted("ann"),
                        new StateChange.AclPut(new Acl("ann", List.of(policy), List.of())),
                        new StateChange.SettingsChanged(
                                3, "user:ann", new TreeMap<>(Map.of("in", "9/s")), List.of("out")))
                .map(StateChangeCodec::encode)
                .toList();
    }
}
