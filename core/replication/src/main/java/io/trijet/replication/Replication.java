// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// Replication of one shard's log: decides how far the log is committed and which member may write. Standalone, async,
/// sync and Raft differ only in that.
///
/// Owned by the log's lane. All events are reported to a single listener, on the lane.
public interface Replication extends AutoCloseable {
    /// Starts replication by opening a term or looking for the leader. The listener may be called before this
    /// returns.
    void start(Listener listener);

    /// Called on the leader after an append to the local log. Writing, fsync and replication are batched at the end
    /// of the event loop iteration, so a call per append is cheap.
    void onAppended();

    /// Returns the safe end (Kafka: high watermark; Raft: commit index, as a position). Everything below it may be
    /// acknowledged, indexed and served. It decreases only together with `Listener.truncated`: in `async`, or if an
    /// operator accepted data loss.
    long safeEnd();

    /// Runs `then` on the lane once every live member serves the log up to `position`, so that a request to any of
    /// them sees the data. `position` must be committed locally. The wait is bounded, and skipped if there is no
    /// member to wait for.
    void whenServed(long position, Runnable then);

    Leadership leadership();

    /// Returns the acknowledgement that a producer can be given now.
    Acknowledgement acknowledgement();

    /// Promotes this member to leader (`async`, `sync`). It starts a higher term once it has the latest log and the
    /// other members have promised not to acknowledge records from older terms. The outcome is reported once.
    void promote(boolean acceptDataLoss, Consumer<PromoteOutcome> outcome);

    /// Performs a forced recovery (`raft`), similar to an unclean leader election: this member continues alone with
    /// a new log history. Requires that no majority responds, and that no responding member has a more complete
    /// log. The outcome is reported once, within about a second.
    default void recover(RecoveryRequest request, Consumer<RecoveryOutcome> outcome) {
        outcome.accept(
                RecoveryOutcome.rejected("forced recovery applies only to mode raft: see 'trijet promote --help'", 0));
    }

    /// Returns the latest known forks: the points where a lossy recovery or a restore began a new log history. A
    /// new leader records those that are not in its log yet.
    List<Fork> forks();

    default RecoveryStatus recovery() {
        return RecoveryStatus.NEVER;
    }

    /// Transfers leadership to another member (`raft`), as in Raft: the transfer ends within a bounded time, and
    /// nothing is appended while it runs (`Listener.fenced`). The outcome is reported once.
    void transfer(NodeId to, Consumer<TransferOutcome> outcome);

    /// Runs `then` once this member is confirmed to have been the only leader at the time of the call, so that its
    /// state is current (Raft's ReadIndex). Runs `otherwise` if it is not the leader, or loses leadership first. In
    /// modes other than `raft`, a leader is confirmed immediately.
    void confirmLead(Runnable then, Runnable otherwise);

    /// Updates the members and the preferred leader (`raft`). `numbered` is indexed by member number, has empty
    /// entries for removed members, and grows only at its end. A new member starts as a learner; the voters are
    /// changed separately.
    void updateMembers(List<Optional<NodeId>> numbered, NodeId preferred);

    /// Sets the initial voters of a shard that was added to an existing cluster (`raft`). `founders` maps their
    /// member numbers to data directory ids. May be called repeatedly with the same value. Has no effect if the
    /// local directory is not listed, or already knows the voters.
    void bootstrap(SortedMap<Integer, String> founders);

    /// Returns the reasons why the cluster cannot move to feature level `level`: other members that do not support
    /// it, or that are unreachable and may run any version. Empty if there are none.
    List<String> upgradeBlockers(int level);

    /// Returns true if `member` supported the feature level when it was last connected.
    boolean supportsLevel(NodeId member, int level);

    /// Returns the committed ids of the data directories that may vote, indexed by member number (`raft`). The
    /// entry of a member without such a directory is an empty string, or missing.
    List<String> votingDirectories();

    /// Returns the lowest log position that a replica or an in-flight snapshot still needs, within the configured
    /// limit. The leader never advances the log start beyond this position. A follower returns its own high
    /// watermark, and deletes segments as the leader's records instruct.
    long lowestNeeded();

    /// Persists the safe end (high watermark) for the next startup. Durable on return, unless the disk is full.
    void saveSafeEnd() throws IOException;

    /// Prepares for shutdown: the safe end (high watermark) stops advancing, appended records are fsynced, and
    /// replicas that keep up receive all of them. Call it once nothing new is appended. The other members learn
    /// from `FailureDetector.leave` that this node is leaving.
    void drain(Runnable whenDrained);

    /// Returns an immutable view of the current status, for operators and tests.
    ReplicationView view();

    @Override
    void close();

    /// Receives changes of the replication state.
    interface Listener {
        /// Called when the safe end (high watermark) advances.
        void safe(long safeEnd);

        void leadership(Leadership leadership);

        /// Called when `acknowledgement()` changes, because waiting sends may now need a response.
        void acknowledgement(Acknowledgement acknowledgement);

        /// Called when the local log was truncated or reset. All state derived from bytes at or above
        /// `position` is invalid.
        void truncated(long position);

        /// Called when the log below `position` was deleted. Returns false if the state derived from the log
        /// has not reached `position` yet; `emptied` is then called.
        boolean startAdvanced(long position);

        /// Returns whether any message below `position` may be retained longer than the commit log. If not, no
        /// such messages need to be fetched from other members. Called after `startAdvanced`.
        boolean mayKeepBelow(long position);

        /// Called when all derived state becomes invalid; the log continues or restarts at `position`. Nothing
        /// can be served until `restored` or `truncated` provides the state.
        void emptied(long position);

        /// Lets the listener decode the state that `restored` will deliver, without blocking the lane. Called
        /// at each tick after `emptied` until it returns true, but not during startup.
        default boolean load(MemorySegment state) {
            return true;
        }

        /// Called when the log has reached `position`, with the leader's checkpoint of the state at that
        /// position. The log may start earlier, and everything below `position` is committed. The state should
        /// be durable on return. Until a local checkpoint is at least as recent, every startup repeats this
        /// call before any other.
        void restored(long position, MemorySegment state);

        /// Called when this member adopts the result of a forced recovery, whose log may diverge from the local
        /// one.
        default void recovered() {}

        /// Called on the leader just before it transfers leadership. Records appended during this call reach
        /// the next leader.
        default void beforeTransfer() {}

        /// Called with true when the leader must stop appending because it is transferring leadership, and with
        /// false when appends may resume.
        default void fenced(boolean isFenced) {}

        /// Called when this member stops acknowledging because its own disk or lane is stalled, and with an
        /// empty string when it resumes.
        default void troubled(String why) {}

        /// Called when the disk has failed or an invariant is violated. The node must stop.
        void failed(IOException why);
    }
}
