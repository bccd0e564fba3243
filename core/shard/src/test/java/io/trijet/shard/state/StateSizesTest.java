// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StateSizesTest {
    private static final int ITEMS = 24_000;

    /// A checkpoint builds the same state by additions alone, in another order.
    @Test
    void the_incrementally_tracked_size_equals_the_size_computed_from_scratch() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var state = new BrokerState();
            for (int step = 1; step <= 400; step++) {
                state = state.after(anyChange(random, step));
                if (step % 40 == 0)
                    assertThat(new StateSize(state.bytes(), state.heldBytes()))
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(StateSize.of(checkpoint(state)));
            }
        }
    }

    private static StateChange anyChange(Random random, int step) {
        var group = "group-名".repeat(1 + random.nextInt(3));
        var topic = "topic-name".repeat(1 + random.nextInt(3));
        var text = "x".repeat(random.nextInt(30));
        var queue = new QueueKey(topic, random.nextInt(3));
        var offsets = List.of(new GroupOffset(group, queue, random.nextInt(70)));
        var given = List.of(new GroupDelivery(
                group, queue, new Delivery(random.nextInt(70), random.nextLong() | 1, 1, step, step, text)));
        var attributes = new TreeMap<>(Map.of(random.nextBoolean() ? topic : PerBroker.LEAVING, text));
        return switch (random.nextInt(30)) {
            case 0 ->
                new StateChange.TopicsPut(List.of(TopicConfig.of(topic, 1, 6).withAttributes(attributes)));
            case 1 -> new StateChange.TopicsDeleted(List.of(topic));
            case 2 -> new StateChange.GroupsPut(List.of(GroupConfig.named(group).withAttributes(attributes)));
            case 3 -> new StateChange.GroupDeleted(group, random.nextBoolean());
            case 4 -> new StateChange.OffsetsCommitted(offsets);
            case 5 -> new StateChange.OffsetsReset(offsets);
            case 6 -> new StateChange.ResetTaken(group, queue);
            case 7 -> new StateChange.GroupStarted(group, topic, List.of(step));
            case 8 -> new StateChange.Acknowledged(offsets);
            case 9 -> new StateChange.KeyValuePut(group, topic, text);
            case 10 -> new StateChange.KeyValueDeleted(group, topic);
            case 11 -> new StateChange.QueuesLocked(group, text, List.of(queue, new QueueKey(topic, 3)));
            case 12 -> new StateChange.QueuesUnlocked(group, List.of(queue));
            case 13 -> new StateChange.UserPut(new User(group, text, false, true).rotated(topic, step));
            case 14 -> new StateChange.UserDeleted(group);
            case 15 -> new StateChange.AclPut(random.nextBoolean() ? acl(group, topic) : Acl.none(group));
            case 16 -> new StateChange.RolesGiven(new RolesOfUser(group, List.of(topic)));
            case 17 -> new StateChange.SettingsChanged(step, group, attributes, List.of(topic));
            case 18 -> new StateChange.FileArchived(new ArchivedFile(topic, step - 1, step, 1, 0, 0, 0));
            case 19 ->
                new StateChange.FilesDropped(
                        LongStream.range(0, step / 2).boxed().toList());
            case 20 -> new StateChange.ObjectsReleased(step, List.of(topic));
            case 21 -> new StateChange.ObjectsForgotten(List.of(topic));
            case 22 -> new StateChange.InvisibleUntil(given);
            case 28 ->
                new StateChange.Dropped(
                        Optional.empty(),
                        List.of(Drop.of(group, topic, DropReason.RESET, 1).at(step)),
                        offsets);
            case 29 -> new StateChange.DropsForgotten(step / 2);
            default -> new StateChange.Popped(offsets, given);
        };
    }

    @Test
    void a_pop_reserves_memory_for_a_separate_invisible_time_for_each_message() {
        var popped = new BrokerState().after(invisible(0, -1));
        var failed = popped;
        for (int offset = 0; offset < Delivery.MAX; offset++) failed = failed.after(invisible(offset, 1));

        assertThat(failed.heldBytes()).isEqualTo(popped.bytes()).isGreaterThan(10 * popped.heldBytes());
    }

    /// Three broker names, each with 20,000 groups that consume a topic of their own.
    @Test
    @Tag("long")
    void the_largest_documented_clusters_are_admitted_with_the_default_heap() {
        long share = MemoryShare.STATE.reservedBytes(MemoryBudget.DEFAULT_HEAP_BYTES / 30 * 29);
        long admitted = share - share / StateAdmission.RESERVE_FRACTION;
        var catalog = new BrokerState();
        var starts = new BrokerState();
        for (int i = 0; i < 20_000; i++) {
            var topics = List.of(TopicConfig.of(name(i), 8, 6), TopicConfig.of(Names.retryTopic(name(i)), 1, 6));
            catalog = catalog.after(new StateChange.TopicsPut(topics))
                    .after(new StateChange.GroupsPut(List.of(GroupConfig.named(name(i)))));
            starts = starts.after(new StateChange.GroupStarted(name(i), name(i), List.of(8, 8, 8)));
        }

        assertThat(catalog.bytes() + 3 * (starts.bytes() + offsetBytes(160_000)))
                .isLessThan(admitted);
        assertThat(catalog.bytes() + 3 * offsetBytes(250_000)).isLessThan(admitted);
    }

    private static long offsetBytes(int count) {
        var offsets = IntStream.range(0, count).mapToObj(i -> new GroupOffset(name(i / 8 % 20_000), queue(i), i));
        return new BrokerState()
                .after(new StateChange.OffsetsCommitted(offsets.toList()))
                .bytes();
    }

    /// Names have 30 characters, and a group has eight queues in each of eight topics.
    @Test
    @Tag("long")
    void the_size_estimates_match_the_measured_heap() {
        measure("topic", i -> new StateChange.TopicsPut(List.of(TopicConfig.of(name(i), 8, 6))));
        measure(
                "typed topic",
                i -> new StateChange.TopicsPut(List.of(TopicConfig.of(name(i), 8, 6)
                        .withAttributes(new TreeMap<>(Map.of(TopicConfig.MESSAGE_TYPE, "NORMAL"))))));
        measure("group", i -> new StateChange.GroupsPut(List.of(GroupConfig.named(name(i)))));
        measure(
                "offset",
                i -> new StateChange.OffsetsCommitted(List.of(new GroupOffset(name(i / 64), queue(i), 1000 + i))));
        measure("start", i -> new StateChange.GroupStarted(name(i / 8), name(i), List.of(8, 8, 8)));
        measure(
                "drop",
                i -> new StateChange.Dropped(
                        Optional.empty(), List.of(Drop.of(name(i), name(i), DropReason.RESET, 1)), List.of()));
        measure(
                "watermark",
                i -> new StateChange.Dropped(
                        Optional.empty(), List.of(), List.of(new GroupOffset(name(i / 8), queue(i), 1000 + i))));
        measure("lock", i -> new StateChange.QueuesLocked(name(i / 64), name(0), List.of(queue(i))));
        measure("delivery", i -> invisible(i, 1));
        measure("key value", i -> new StateChange.KeyValuePut("namespace", name(i), name(i)));
        measure("user", i -> new StateChange.UserPut(new User(name(i), name(i).repeat(3), false, true)));
        measure("policy", i -> new StateChange.AclPut(acl(name(i), name(i))));
        measure("file", i -> new StateChange.FileArchived(new ArchivedFile(name(i).repeat(3), i, i + 1L, 1, 0, 0, 0)));
    }

    private static void measure(String what, IntFunction<StateChange> item) {
        long before = liveBytes();
        var state = new BrokerState();
        for (int i = 0; i < ITEMS; i++)
            state = state.after(StateChangeCodec.decode(MemorySegment.ofArray(StateChangeCodec.encode(item.apply(i)))));
        long real = liveBytes() - before;

        assertThat((double) real / state.heldBytes()).as(what).isBetween(0.8, hasCompactHeaders() ? 1.05 : 1.4);
    }

    /// Nodes have them. Other headers make most small objects 8 bytes larger.
    private static boolean hasCompactHeaders() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:+UseCompactObjectHeaders");
    }

    /// The serial collector leaves some garbage in place in three of four collections.
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    private static StateChange invisible(long firstOffset, long pending) {
        return new StateChange.InvisibleUntil(
                List.of(new GroupDelivery("g", queue(0), new Delivery(firstOffset, pending, 1, 1, firstOffset, ""))));
    }

    private static Acl acl(String user, String topic) {
        return new Acl(
                user,
                List.of(AclInfo.entry("Topic:" + topic, List.of("Pub"), List.of("10.0.0.0/8"), "Allow")),
                List.of());
    }

    private static QueueKey queue(int number) {
        return new QueueKey(name(number / 8), number % 8);
    }

    private static String name(int number) {
        return "n".repeat(23) + (1_000_000 + number);
    }

    private static MemorySegment checkpoint(BrokerState state) {
        var writer = new SnapshotWriter(state, 0, 0, Collections.emptySortedMap(), 256);
        writer.writeSome(Integer.MAX_VALUE);
        return writer.bytes();
    }

    @Test
    void the_heap_that_a_failure_advises_is_read_back_and_holds_the_state() {
        var size = new StateSize(300L << 20, 300L << 20);
        long heapBytes = StateSize.advisedMebibytes("the node stopped: " + size.advice()) << 20;
        assertThat(new MemoryBudget(heapBytes / 30 * 29).limitBytes(MemoryShare.STATE))
                .isBetween(size.bytes(), size.bytes() * 3 / 2);
        assertThat(StateSize.advisedMebibytes("the disk failed")).isZero();
    }
}
