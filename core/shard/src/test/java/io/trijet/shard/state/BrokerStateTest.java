// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeList;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.SettingScope;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import io.trijet.storage.kept.ArchivedFile;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BrokerStateTest {
    private static final QueueKey QUEUE = new QueueKey("T", 3);
    private static final GroupConfig GROUP = GroupConfig.named("g");

    private static final User ROTATED = new User("ann", "plain:one", true, false).rotated("plain:two", 7_000);

    private static final NodeList NODES = NodeList.parse("3 voter,h:1,n0 learner,h:2,n1 left,h:3,n2");

    /// `busyState` as the first release wrote it.
    private static final String FORMAT_2 = """
        0000000200000000000004d2000000000000100000000124000000000000000100000000000000010000000600000039
        010000000200000001540000000400000004000000060000000000000000000000000155000000010000000100000004
        000000000000000000000000330300000001000000016701010100000000010000001000000000000000000000000000
        00000101000000000000000f000000000000004705000000030000000167000000015400000003000000000000000b00
        000001680000000154000000030000000000000000000000016800000001550000000000000000000000020000001b06
        00000001000000016800000001550000000000000000000000020000001108000000026e730000000161000000016200
        0000190a0000000167000000026331000000010000000154000000030000000100000001540000000300000000000000
        4d\
        """;

    @Test
    void a_snapshot_keeps_departures_and_filtered_ranges() {
        var state = new BrokerState()
                .after(new StateChange.TopicLeft("g", "T", Departure.UNSUBSCRIBED))
                .after(new StateChange.FilterPassed("g", QUEUE, new FilteredRange(7, 9)));
        var restored =
                StateSnapshot.restore(MemorySegment.ofArray(bytesOf(state, 1))).state();

        assertThat(restored.departuresOf("g")).isEqualTo(Map.of("T", Departure.UNSUBSCRIBED));
        assertThat(restored.owedFrom("g", QUEUE, 7)).isEqualTo(9);
    }

    static Stream<StateChange> every_change() {
        var attributes = new TreeMap<>(Map.of("message.type", "NORMAL", "ümlaut", "日本"));
        return Stream.of(
                new StateChange.TopicsPut(
                        List.of(new TopicConfig("T", 4, 5, 6, 7, true, attributes), TopicConfig.of("%RETRY%g", 1, 6))),
                new StateChange.TopicsDeleted(List.of("T", "U")),
                new StateChange.GroupsPut(List.of(GROUP)),
                new StateChange.GroupDeleted("g", true),
                new StateChange.TopicLeft("g", "T", Departure.GROUP_DELETED),
                new StateChange.TopicLeft("g", "U", Departure.UNSUBSCRIBED),
                new StateChange.TopicResumed("g", "V"),
                new StateChange.TopicRemoved("g", "V"),
                new StateChange.FilterPassed("g", new QueueKey("T", 0), new FilteredRange(7, 9)),
                new StateChange.OffsetsCommitted(List.of(new GroupOffset("g", QUEUE, Long.MAX_VALUE))),
                new StateChange.OffsetsReset(List.of(new GroupOffset("g", QUEUE, 0))),
                new StateChange.ResetTaken("g", QUEUE),
                new StateChange.GroupStarted("g", "T", List.of(8, 0, 4)),
                new StateChange.Popped(
                        List.of(new GroupOffset("g", QUEUE, 12)),
                        List.of(new GroupDelivery("g", QUEUE, new Delivery(7, 0b10111, 2, 1000, 61_000, "ü")))),
                new StateChange.InvisibleUntil(
                        List.of(new GroupDelivery("g", QUEUE, new Delivery(0, -1, 1, 0, Long.MAX_VALUE, "")))),
                new StateChange.Acknowledged(List.of(new GroupOffset("g", QUEUE, 7))),
                new StateChange.NodesListed("c1", NODES),
                new StateChange.RolesGiven(new RolesOfUser("ann", List.of("developers", "readers"))),
                new StateChange.KeyValuePut("ns", "key", "value".repeat(20_000)),
                new StateChange.KeyValueDeleted("ns", "key"),
                new StateChange.QueuesLocked("g", "10.0.0.1@1#2", List.of(QUEUE, new QueueKey("T", 4))),
                new StateChange.QueuesLocked("g", new QueueLock("c", true, null), List.of(QUEUE)),
                new StateChange.QueuesLocked("g", new QueueLock("c", false, new LockAge(5, 7)), List.of(QUEUE)),
                new StateChange.LockClockSet(9, 6),
                new StateChange.QueuesUnlocked("g", List.of()),
                new StateChange.SettingsChanged(
                        7, "user:ann", new TreeMap<>(Map.of("in", "1000/s", "x", "")), List.of("out")),
                new StateChange.UserPut(new User("ann", "plain:one", true, false)),
                new StateChange.UserPut(ROTATED),
                new StateChange.SecretsUsed(List.of(new SecretUse("ann", 1, Long.MAX_VALUE))));
    }

    @ParameterizedTest
    @MethodSource("every_change")
    void every_state_change_survives_encoding(StateChange change) {
        var bytes = StateChangeCodec.encode(change);

        assertThat(StateChangeCodec.decode(MemorySegment.ofArray(bytes))).isEqualTo(change);
    }

    @ParameterizedTest
    @MethodSource("every_change")
    void a_truncated_state_change_is_rejected(StateChange change) {
        var bytes = StateChangeCodec.encode(change);
        for (int length = 0; length < bytes.length; length += Math.max(1, bytes.length / 50)) {
            var prefix = MemorySegment.ofArray(bytes).asSlice(0, length);
            assertThatThrownBy(() -> StateChangeCodec.decode(prefix)).isInstanceOf(UnknownStateException.class);
        }
    }

    @Test
    void an_unknown_change_is_rejected_with_what_to_do() {
        var bytes = MemorySegment.ofArray(new byte[] {99, 0, 0});

        assertThatThrownBy(() -> StateChangeCodec.decode(bytes))
                .isInstanceOf(UnknownStateException.class)
                .hasMessageContaining("99")
                .hasMessageContaining("version that wrote it");
    }

    @Test
    void a_checkpoint_holds_the_whole_state_and_equal_states_have_equal_bytes() {
        var bytes = bytesOf(busyState(), Integer.MAX_VALUE);

        var restored = StateSnapshot.restore(MemorySegment.ofArray(bytes));

        assertThat(restored.newestTimestamp()).isEqualTo(1234);
        assertThat(restored.logStart()).isEqualTo(4096);
        assertThat(restored.nextOffsets()).isEqualTo(Map.of(QUEUE, 77L));
        assertThat(restored.state().catalog()).isEqualTo(busyState().catalog());
        assertThat(bytesOf(restored.state(), Integer.MAX_VALUE)).isEqualTo(bytes);
        assertThat(bytesOf(restored.state(), 1)).as("in small steps").isEqualTo(bytes);
    }

    @Test
    void a_checkpoint_holds_the_ages_of_locks() {
        var lock = new QueueLock("c", true, new LockAge(5, 7));
        var state = busyState()
                .after(new StateChange.LockClockSet(9, 6))
                .after(new StateChange.QueuesLocked("g", lock, List.of(QUEUE)));

        var locks = StateSnapshot.restore(MemorySegment.ofArray(bytesOf(state, 1)))
                .state()
                .locks();

        assertThat(locks.get("g", QUEUE)).isEqualTo(lock);
        assertThat(locks.clockMillis()).isEqualTo(9);
        assertThat(locks.ageOf(lock)).hasValue(new LockAge(6, 7));
    }

    /// Members of the first release read and write these bytes.
    @Test
    void the_checkpoint_format_is_unchanged() {
        assertThat(HexFormat.of().formatHex(bytesOf(busyState(), Integer.MAX_VALUE)))
                .isEqualTo(FORMAT_2.replace("\n", ""));
    }

    @Test
    void a_checkpoint_holds_both_secrets_of_a_user_and_when_they_were_used() {
        var state = new BrokerState()
                .after(new StateChange.UserPut(ROTATED))
                .after(new StateChange.SecretsUsed(List.of(
                        new SecretUse("ann", 5, 0), new SecretUse("ann", 3, 4), new SecretUse("nobody", 9, 9))));
        var restored = StateSnapshot.restore(MemorySegment.ofArray(bytesOf(state, 1)))
                .state()
                .catalog()
                .access();
        assertThat(restored.users()).containsExactly(ROTATED.with(new SecretRotation("plain:one", 7_000, 5, 4)));
    }

    @Test
    void a_checkpoint_holds_the_popped_deliveries() {
        var popped = List.of(
                new GroupDelivery("g", QUEUE, new Delivery(7, 0b101, 2, 1000, 61_000, "")),
                new GroupDelivery("h", new QueueKey("U", 0), new Delivery(0, 1, 1, 5, 6, "attempt")));
        var state = busyState().after(new StateChange.Popped(List.of(new GroupOffset("g", QUEUE, 10)), popped));
        var bytes = bytesOf(state, 1);
        var restored = StateSnapshot.restore(MemorySegment.ofArray(bytes)).state();
        assertThat(restored.invisibleCount()).isEqualTo(3);
        assertThat(restored.deliveries("g", QUEUE).of(9))
                .isEqualTo(popped.getFirst().delivery());
        assertThat(bytesOf(restored, 1)).isEqualTo(bytes);
    }

    @Test
    void a_checkpoint_holds_settings_and_their_version() {
        var state = busyState()
                .after(settings(1, "cluster", Map.of("retention", "1h"), List.of()))
                .after(settings(2, "user:*", Map.of("in", "10/s", "out", "20/s"), List.of()))
                .after(settings(3, "user:*", Map.of("in", "30/s"), List.of("out", "unknown")));
        var without = state.after(settings(4, "cluster", Map.of(), List.of("retention")))
                .after(settings(5, "user:*", Map.of(), List.of("in")));

        var restored = restored(state).catalog().settings();
        assertThat(restored.version()).isEqualTo(3);
        assertThat(restored.scopes()).containsExactly("cluster", "user:*");
        assertThat(restored.of("user:*")).isEqualTo(Map.of("in", "30/s"));
        assertThat(restored.get(SettingScope.CLUSTER, "retention")).isEqualTo("1h");
        assertThat(restored(without).catalog().settings().size()).isZero();
        assertThat(restored(without).catalog().settings().version()).isEqualTo(5);
    }

    private static StateChange settings(long version, String scope, Map<String, String> set, List<String> removed) {
        return new StateChange.SettingsChanged(version, scope, new TreeMap<>(set), removed);
    }

    private static BrokerState restored(BrokerState state) {
        var bytes = bytesOf(state, 1);
        var restored = StateSnapshot.restore(MemorySegment.ofArray(bytes)).state();
        assertThat(bytesOf(restored, Integer.MAX_VALUE)).isEqualTo(bytes);
        return restored;
    }

    private static byte[] bytesOf(BrokerState state, int step) {
        var queues = new TreeMap<>(Map.of(QUEUE, new QueueRange(5, 77)));
        var writer = new SnapshotWriter(state, 1234, 4096, queues, 16);
        while (!writer.writeSome(step)) assertThat(step).isEqualTo(1);
        return writer.bytes().toArray(ValueLayout.JAVA_BYTE);
    }

    @Test
    void queues_and_archived_files_are_read_without_the_other_state() {
        var file = new ArchivedFile("object", 0, 4096, 100, 1, 2, 3);
        var state = new BrokerState()
                .after(new StateChange.OffsetsCommitted(List.of(new GroupOffset("g", QUEUE, 5))))
                .after(new StateChange.FileArchived(file));
        var snapshot = StateSnapshot.restoreStorage(MemorySegment.ofArray(bytesOf(state, 1)));
        assertThat(snapshot.logStart()).isEqualTo(4096);
        assertThat(snapshot.nextOffsets()).isEqualTo(Map.of(QUEUE, 77L));
        assertThat(snapshot.state().archived().values()).containsExactly(file);
        assertThat(snapshot.state().offset("g", QUEUE)).isEmpty();
    }

    @Test
    void a_commit_is_ignored_until_the_consumer_was_notified_of_a_reset() {
        var state = new BrokerState();
        state = state.after(new StateChange.OffsetsReset(List.of(new GroupOffset("g", QUEUE, 5))));
        state = state.after(new StateChange.OffsetsCommitted(List.of(new GroupOffset("g", QUEUE, 90))));
        assertThat(state.offset("g", QUEUE)).hasValue(5);
        assertThat(state.pendingReset("g", QUEUE)).hasValue(5);

        state = state.after(new StateChange.ResetTaken("g", QUEUE));
        state = state.after(new StateChange.OffsetsCommitted(List.of(new GroupOffset("g", QUEUE, 90))));

        assertThat(state.offset("g", QUEUE)).hasValue(90);
        assertThat(state.pendingReset("g", QUEUE)).isEmpty();
    }

    @Test
    void deleting_a_topic_removes_the_offsets_resets_and_locks_of_its_queues() {
        var state = busyState();

        state = state.after(new StateChange.TopicsDeleted(List.of("T")));

        assertThat(state.catalog().topic("T")).isNull();
        assertThat(state.offset("g", QUEUE)).isEmpty();
        assertThat(state.lockOwner("g", QUEUE)).isNull();
        assertThat(state.offsetCount()).isOne();
        assertThat(state.catalog().topic("U")).isNotNull();
    }

    @Test
    void a_deleted_group_keeps_its_offsets_unless_they_are_cleaned() {
        var kept = busyState();
        kept = kept.after(new StateChange.GroupDeleted("g", false));
        assertThat(kept.offset("g", QUEUE)).hasValue(11);
        assertThat(kept.lockOwner("g", QUEUE)).isNull();

        var cleaned = busyState();
        cleaned = cleaned.after(new StateChange.GroupDeleted("g", true));
        assertThat(cleaned.offset("g", QUEUE)).isEmpty();
    }

    private static BrokerState busyState() {
        var state = new BrokerState();
        state = state.after(new StateChange.TopicsPut(List.of(TopicConfig.of("T", 4, 6), TopicConfig.of("U", 1, 4))));
        state = state.after(new StateChange.GroupsPut(List.of(GROUP)));
        state = state.after(new StateChange.OffsetsCommitted(
                List.of(new GroupOffset("g", QUEUE, 11), new GroupOffset("h", QUEUE, 0))));
        state = state.after(new StateChange.OffsetsReset(List.of(new GroupOffset("h", new QueueKey("U", 0), 2))));
        state = state.after(new StateChange.KeyValuePut("ns", "a", "b"));
        state = state.after(new StateChange.QueuesLocked("g", "c1", List.of(QUEUE)));
        return state;
    }

    @Test
    void a_restored_cluster_ignores_the_node_list_of_the_original_cluster() {
        var state = new BrokerState().after(new StateChange.NodesListed("before", NODES));
        var restored =
                StateSnapshot.restore(MemorySegment.ofArray(bytesOf(state, 1))).state();
        assertThat(restored.nodes("before")).isEqualTo(NODES);
        assertThat(restored.nodes("restored")).isEqualTo(NodeList.AS_FORMED);
    }
}
