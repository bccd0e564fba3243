// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.kept.ArchivedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the objects that a shard has released, once the grace period has passed.
///
/// Owned by the shard's lane, and used on the leader. It never lists the archive: it deletes only names that the
/// shard's own log marks as released, except those that came with a restored backup.
final class ObjectDeleter {
    private static final Logger logger = LoggerFactory.getLogger(ObjectDeleter.class);

    /// The maximum number of objects in one round of deletions, and in one record.
    static final Tunable MAX_OBJECTS = new Tunable("ObjectDeleter.MAX_OBJECTS", 100, 1);
    /// The maximum number of released objects that one round examines.
    private static final Tunable CHECKED_OBJECTS = new Tunable("ObjectDeleter.CHECKED_OBJECTS", 1024, 32);

    private final ShardContext context;
    private final StateMachine machine;
    private final ObjectNames names;
    private final LongSupplier graceMillis;

    /// The number of delete requests in flight in the current round.
    private int inFlight;
    /// The name at which the next round continues.
    private String nextName = "";

    ObjectDeleter(ShardContext context, StateMachine machine, ObjectNames names, LongSupplier graceMillis) {
        this.context = context;
        this.machine = machine;
        this.names = names;
        this.graceMillis = graceMillis;
    }

    /// Appends a record stating that these objects may be deleted after the grace period.
    void release(List<String> objects, AppendListener whenKnown) {
        machine.propose(new StateChange.ObjectsReleased(context.clock().wallMillis(), objects), whenKnown);
    }

    /// Starts deleting the unused objects whose grace period has passed. Skips the object named by `reserved`,
    /// because this leader may still upload a file to it.
    void deleteDue(ObjectStorage archive, Optional<String> reserved) {
        if (inFlight > 0) return;
        var done = new ArrayList<String>();
        for (var object : nextDue(reserved)) {
            if (names.isOwn(object)) {
                delete(archive, object, done);
            } else {
                logger.info(
                        "an object of the backed-up cluster is no longer needed here, and is not deleted object={}",
                        object);
                done.add(object);
            }
        }
        if (inFlight == 0) forget(done);
    }

    /// Examines the next released objects, and returns those that can be deleted now.
    private List<String> nextDue(Optional<String> reserved) {
        var rest =
                machine.state().releasedObjects().tailMap(nextName).entrySet().iterator();
        var due = new ArrayList<String>();
        int maxCount = context.tuned(MAX_OBJECTS);
        for (int left = context.tuned(CHECKED_OBJECTS); left > 0 && due.size() < maxCount && rest.hasNext(); left--) {
            var released = rest.next();
            if (!isPastGrace(released.getValue())) continue;
            var object = released.getKey();
            if (isUnused(object) && !reserved.equals(Optional.of(object))) due.add(object);
        }
        nextName = rest.hasNext() ? rest.next().getKey() : "";
        return due;
    }

    /// Returns true if a released object is unused in both the committed and the latest state. An uncommitted
    /// removal of its file may be rolled back, and an uncommitted addition may still commit.
    private boolean isUnused(String object) {
        var safe = machine.safeState();
        return safe.releasedObjects().containsKey(object)
                && !isListed(object, safe.archived())
                && !isListed(object, machine.state().archived());
    }

    private static boolean isListed(String object, SortedMap<Long, ArchivedFile> files) {
        var end = ObjectNames.endOf(object);
        var candidates = end.isPresent() ? Stream.ofNullable(files.get(end.getAsLong())) : files.values().stream();
        return candidates.anyMatch(file -> file.object().equals(object));
    }

    private boolean isPastGrace(long releasedMillis) {
        return context.clock().ageMillis(releasedMillis) > graceMillis.getAsLong();
    }

    private void delete(ObjectStorage archive, String object, List<String> done) {
        inFlight++;
        archive.delete(object, context.lane(), new ObjectStorage.Callback<>() {
            @Override
            public void completed(String name) {
                context.meter().add(BrokerMetric.ARCHIVE_FILES_DELETED, 1);
                done.add(object);
                if (--inFlight == 0) forget(done);
            }

            // Leaves the object scheduled for deletion, so that a later round retries it.
            @Override
            public void failed(IOException why) {
                logger.warn(
                        "cannot delete {} from the archive: {} broker={}", object, why.getMessage(), context.name());
                if (--inFlight == 0) forget(done);
            }
        });
    }

    /// Removes deleted objects from the replicated state. If this member is no longer the leader, the next leader
    /// repeats the deletions.
    private void forget(List<String> objects) {
        if (!objects.isEmpty()) machine.propose(new StateChange.ObjectsForgotten(objects), AppendListener.NOBODY);
    }
}
