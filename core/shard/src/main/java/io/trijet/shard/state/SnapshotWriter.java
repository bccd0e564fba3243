// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.replication.FeatureLevel;
import io.trijet.storage.Spool;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// Writes a checkpoint, in the layout shown in `StateSnapshot`, in as many steps as the caller chooses.
///
/// Its input is immutable, so the state may change between steps. Owned by the code that takes the checkpoint.
public final class SnapshotWriter {
    /// A sequence of elements, and the function that writes each one.
    private record Part<T>(Iterator<T> elements, Consumer<T> write) {
        void next() {
            write.accept(elements.next());
        }
    }

    private final StateWriter out;
    private final ArrayDeque<Part<?>> parts = new ArrayDeque<>();
    private int stateBegin;
    private int changeBegin;

    /// Creates a writer. See `StateSnapshot` for `logStart` and `newestTimestamp`. `expectedBytes` is the initial
    /// buffer size.
    public SnapshotWriter(
            BrokerState state,
            long newestTimestamp,
            long logStart,
            SortedMap<QueueKey, QueueRange> queues,
            int expectedBytes) {
        out = new StateWriter(expectedBytes);
        out.int32(StateSnapshot.FORMAT).int64(newestTimestamp).int64(logStart);
        once(() -> stateBegin = out.begin());
        add(state);
        once(() -> out.end(stateBegin));
        once(() -> out.int32(queues.size()));
        each(queues.entrySet().iterator(), this::queue);
    }

    /// Writes up to `elements` more elements. Returns true once all are written.
    public boolean writeSome(int elements) {
        for (int left = elements; left > 0 && !parts.isEmpty(); ) {
            var part = parts.getFirst();
            if (part.elements.hasNext()) {
                part.next();
                left--;
            } else {
                parts.removeFirst();
            }
        }
        return parts.isEmpty();
    }

    /// Returns the number of bytes written but not yet moved to the spool (temporary storage for the encoded
    /// checkpoint).
    public int bufferedBytes() {
        return out.bufferedBytes();
    }

    /// Moves the buffered bytes to the spool, which must hold all earlier bytes.
    public void moveTo(Spool spool) throws IOException {
        out.moveTo(spool);
    }

    /// Returns the complete checkpoint. Valid only once all elements are written, and if `moveTo` was never called.
    public MemorySegment bytes() {
        assert parts.isEmpty() : parts.size() + " parts are not written yet";
        return out.toSegment();
    }

    /// Adds the changes that rebuild this state from an empty one, in a fixed order.
    private void add(BrokerState state) {
        var catalog = state.catalog();
        once(() -> out.int64(catalog.topicsVersion())
                .int64(catalog.groupsVersion())
                .int32(changeCount(state)));
        if (includesLevel(state)) once(() -> change(new StateChange.LevelRaised(state.level())));
        if (includesNodes(state)) once(() -> change(state.nodesListed()));
        change(
                StateChangeCodec.TOPICS_PUT,
                catalog.topicCount(),
                catalog.topicTable().stored().values().iterator(),
                topic -> StateChangeCodec.topic(out, topic));
        change(
                StateChangeCodec.GROUPS_PUT,
                catalog.groupCount(),
                catalog.groupTable().stored().values().iterator(),
                group -> StateChangeCodec.group(out, group));
        change(
                StateChangeCodec.OFFSETS_COMMITTED,
                state.offsets().size(),
                state.offsets().elements(),
                this::offset);
        change(
                StateChangeCodec.OFFSETS_RESET,
                state.resets().size(),
                state.resets().elements(),
                this::offset);
        change(
                StateChangeCodec.INVISIBLE_UNTIL,
                state.deliveries().count(),
                state.deliveries().elements(),
                delivery -> StateChangeCodec.delivery(out, delivery));
        each(
                state.keyValues().elements(),
                pair -> change(new StateChange.KeyValuePut(pair.name(), pair.key(), pair.value())));
        add(state.locks());
        each(catalog.access().users().iterator(), user -> change(new StateChange.UserPut(user)));
        each(catalog.access().acls().iterator(), acl -> change(new StateChange.AclPut(acl)));
        each(catalog.access().roles().iterator(), given -> change(new StateChange.RolesGiven(given)));
        each(
                state.starts().elements(),
                start -> change(new StateChange.GroupStarted(start.name(), start.key(), start.value())));
        each(
                catalog.starts().elements(),
                start -> change(new StateChange.StartStored(start.name(), start.key(), start.value())));
        each(
                state.firstOffsets().entrySet().iterator(),
                first -> change(new StateChange.QueueBegan(first.getKey(), first.getValue())));
        each(
                state.unowed().departures().elements(),
                left -> change(new StateChange.TopicLeft(left.name(), left.key(), left.value())));
        each(
                state.unowed().filtered().elements(),
                range -> change(new StateChange.FilterPassed(range.name(), range.key(), range.value())));
        add(state.dropTable());
        if (includesSettings(state)) add(catalog.settings());
        each(state.archived().values().iterator(), file -> change(new StateChange.FileArchived(file)));
        each(
                state.releasedObjects().entrySet().iterator(),
                object -> change(new StateChange.ObjectsReleased(object.getValue(), List.of(object.getKey()))));
    }

    private void add(LockTable locks) {
        if (includesClock(locks))
            once(() -> change(new StateChange.LockClockSet(locks.clockMillis(), locks.countedFromMillis())));
        each(locks.rows(), row -> change(new StateChange.QueuesLocked(row.group(), row.lock(), List.of(row.queue()))));
    }

    private void add(DropTable table) {
        each(
                table.totals().values().iterator(),
                total -> change(new StateChange.Dropped(Optional.empty(), List.of(total), List.of())));
        each(table.watermarks().elements(), each -> {
            var watermark = new StateChange.GroupOffset(each.name(), each.key(), each.value());
            change(new StateChange.Dropped(Optional.empty(), List.of(), List.of(watermark)));
        });
    }

    /// Adds the settings. The first change holds only the version, which must survive even if all settings were
    /// removed.
    private void add(SettingsTable settings) {
        long version = settings.version();
        once(() -> change(new StateChange.SettingsChanged(version, "", Collections.emptySortedMap(), List.of())));
        each(
                settings.scopes().iterator(),
                scope -> change(new StateChange.SettingsChanged(version, scope, settings.of(scope), List.of())));
    }

    /// Returns whether the feature level is written. The first level is omitted, so that members of version 0.1.0
    /// can read the checkpoint.
    private static boolean includesLevel(BrokerState state) {
        return state.level() > FeatureLevel.FIRST;
    }

    private static boolean includesClock(LockTable locks) {
        return locks.clockMillis() != 0;
    }

    private static boolean includesNodes(BrokerState state) {
        return !state.nodesListed().list().isAsFormed();
    }

    private static boolean includesSettings(BrokerState state) {
        return state.catalog().settings().version() > 0;
    }

    private static int changeCount(BrokerState state) {
        var access = state.catalog().access();
        return (includesLevel(state) ? 1 : 0)
                + (includesNodes(state) ? 1 : 0)
                + (includesSettings(state)
                        ? 1 + state.catalog().settings().scopes().size()
                        : 0)
                + access.users().size()
                + access.acls().size()
                + access.roles().size()
                + state.startCount()
                + state.catalog().starts().size()
                + state.firstOffsets().size()
                + (state.catalog().topicCount() == 0 ? 0 : 1)
                + (state.catalog().groupCount() == 0 ? 0 : 1)
                + (state.offsets().size() == 0 ? 0 : 1)
                + (state.resets().size() == 0 ? 0 : 1)
                + (state.deliveries().messages() == 0 ? 0 : 1)
                + state.keyValueCount()
                + (includesClock(state.locks()) ? 1 : 0)
                + state.lockCount()
                + state.unowed().departures().size()
                + state.unowed().filtered().size()
                + state.drops().size()
                + state.dropTable().watermarks().size()
                + state.archived().size()
                + state.releasedObjects().size();
    }

    private void change(StateChange change) {
        out.block(StateChangeCodec.encode(change));
    }

    /// Adds one change that contains all `count` elements, or nothing if `count` is 0.
    private <T> void change(int code, int count, Iterator<T> elements, Consumer<T> write) {
        if (count == 0) return;
        once(() -> {
            changeBegin = out.begin();
            out.int8(code).int32(count);
        });
        each(elements, write);
        once(() -> out.end(changeBegin));
    }

    private void offset(NestedMap.Element<QueueKey, Long> offset) {
        out.text(offset.name())
                .text(offset.key().topic())
                .int32(offset.key().queueId())
                .int64(offset.value());
    }

    private void queue(Map.Entry<QueueKey, QueueRange> queue) {
        out.text(queue.getKey().topic())
                .int32(queue.getKey().queueId())
                .int64(queue.getValue().maxOffset());
    }

    private void once(Runnable write) {
        each(List.of(write).iterator(), Runnable::run);
    }

    private <T> void each(Iterator<T> elements, Consumer<T> write) {
        parts.add(new Part<>(elements, write));
    }
}
