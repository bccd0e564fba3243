// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// Replication of one shard's log: decides how far the log is safe and who may write. Standalone, async, sync
/// and Raft differ only in that.
///
/// Owned by the log's lane. All events are reported to a single listener, on the lane.
public interface Replication extends AutoCloseable {
    /// Starts: opens a term or looks for the leader. The listener may be called before this returns.
    void start(Listener listener);

    /// The local log grew. Called on the leader only. Writing, fsync and shipping are batched at the end of the
    /// lane's pass, so calling it once per append costs nothing.
    void onAppended();

    /// The safe end (Kafka: high watermark; Raft: commit index, as a position). Everything below may be
    /// acknowledged, indexed and served. It decreases only together with `Listener.truncated`: in `async`, or
    /// if an operator accepted data loss.
    long safeEnd();

    /// Runs `then` on the lane once every live member serves up to `position`, which is safe here: so that a
    /// question put to any of them finds it. Where there is nobody to wait for at once, and never later than
    /// after a bounded wait.
    void whenServed(long position, Runnable then);

    Leadership leadership();

    /// The acknowledgement that a producer can be given now.
    Acknowledgement acknowledgement();

    /// Makes this member the leader (`async`, `sync`): it opens a higher term once the other members have promised
    /// to acknowledge nothing older, and it has the latest log. The outcome comes once.
    void promote(boolean acceptDataLoss, Consumer<PromoteOutcome> outcome);

    /// Lets this member go on alone in a new generation (`raft`), if no majority answers and no member that does has a
    /// more complete log. The outcome comes once, within about a second.
    default void recover(RecoveryRequest request, Consumer<RecoveryOutcome> outcome) {
        outcome.accept(
                RecoveryOutcome.rejected("forced recovery applies only to mode raft: see 'trijet promote --help'", 0));
    }

    /// The latest changes of history that this member knows of. A new leader logs those that its log lacks.
    List<Fork> forks();

    default RecoveryStatus recovery() {
        return RecoveryStatus.NEVER;
    }

    /// Transfers leadership to another member (`raft`), as in Raft: the transfer ends within a bounded time, and
    /// nothing is appended while it runs (`Listener.fenced`). The outcome is reported once.
    void transfer(NodeId to, Consumer<TransferOutcome> outcome);

    /// Runs `then` once it is certain that at the moment of this call no other member led, so that what is
    /// known here is the newest there is (Raft's read-index); `otherwise` if that cannot be had: this member
    /// does not lead, or stops leading. Outside of `raft` a leader is certain of it at once.
    void confirmLead(Runnable then, Runnable otherwise);

    /// Members came or left (`raft`): `numbered` has them by number, empty where one has left, and only grows at
    /// its end. `preferred` is to lead if it can. A member that came learns; who votes is another matter.
    void become(List<Optional<NodeId>> numbered, NodeId preferred);

    /// Sets the data directories that are the initial voters of a shard added to the cluster later (`raft`), keyed
    /// by member number. May be called repeatedly with the same value. Has no effect if this directory is not one
    /// of them, or already knows the voters.
    void found(SortedMap<Integer, String> founders);

    /// What prevents the cluster from moving to this feature level: the other members that do not support it, or
    /// that are unreachable and may run any version. Empty if nothing does.
    List<String> lacking(int level);

    /// Whether the member, when it was last connected, ran a version that knows this feature level.
    boolean knows(NodeId member, int level);

    /// The data directories that may vote, as far as that is safe, by the numbers of their members; empty texts, or
    /// nothing, where there is none (`raft`).
    List<String> votingDirectories();

    /// The oldest position that a replica or a checkpoint on its way still needs, bounded by configuration: the
    /// leader logs `start` and deletes only below it. On a follower its own safe end: it deletes what the
    /// leader's records say.
    long lowestNeeded();

    /// Saves the safe end for the next start. It is durable on return, unless the disk has no room for it.
    void saveSafeEnd() throws IOException;

    /// Prepares for shutdown: the safe end stops advancing, appended records are fsynced, and replicas that keep up
    /// receive all of them. Call it once nothing new is appended. The other members learn from
    /// `FailureDetector.leave` that this node is leaving.
    void drain(Runnable whenDrained);

    /// Current status for people and tests. Immutable.
    ReplicationView view();

    @Override
    void close();

    /// Callbacks for changes.
    interface Listener {
        /// The new safe end. Always increasing.
        void safe(long safeEnd);

        void leadership(Leadership leadership);

        /// `acknowledgement()` changed: what waits may now have to be answered.
        void acknowledgement(Acknowledgement acknowledgement);

        /// The local log lost its tail, or was begun anew: everything derived from bytes at or above `position`
        /// is void.
        void truncated(long position);

        /// The log now begins at `position`: everything below it is deleted. False if the derived state does
        /// not reach that far; the listener then receives `emptied`.
        boolean begun(long position);

        /// After `begun`: false only if no message below `position` outlives the log, so none has to be fetched.
        boolean mayKeepBelow(long position);

        /// The log continues at `position`, or restarts there, and no state is left: all derived state is
        /// invalid, and nothing can be served until `restored` or `truncated` provides the state.
        void emptied(long position);

        /// Lets the listener read the state that `restored` will bring without blocking the lane. Called after
        /// `emptied` at each tick, until it returns true, but not at the start.
        default boolean load(MemorySegment state) {
            return true;
        }

        /// The log has come to `position`, and this leader's checkpoint is the state there. The log may begin
        /// before, and all below `position` is safe. It should be durable when this returns. Until the latest
        /// checkpoint is as young, it comes again at each start, before anything else.
        void restored(long position, MemorySegment state);

        /// This member belongs to a newer generation now, whose log may go on differently.
        default void recovered() {}

        /// This member is the leader and is about to transfer leadership: records appended during this call
        /// reach the next leader.
        default void handsOver() {}

        /// True: nothing may be appended from now on although this member is the leader, because it is
        /// transferring leadership. False: appends may resume.
        default void fenced(boolean isFenced) {}

        /// This member stopped acknowledging because its own disk or lane does not keep up, or goes on again
        /// (empty).
        default void troubled(String why) {}

        /// The disk failed or an invariant broke: the node must end.
        void failed(IOException why);
    }
}
