// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// Replication of one shard's log: decides how far the log is safe and who may write. Standalone, async, sync
/// and Raft differ only in that.
///
/// Owned by the log's lane. Everything is told to the one listener, on the lane.
public interface Replication extends AutoCloseable {
    /// Starts: opens a term or looks for the leader. The listener may be called before this returns.
    void start(Listener listener);

    /// The local log grew. By the leader only. Writing, forcing and shipping happen together at the end of the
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

    /// What a producer may be told now.
    Acknowledgement acknowledgement();

    /// Makes this member the leader (`async`, `sync`): it opens a higher term once the other members have promised
    /// to acknowledge nothing older, and it has the latest log. The outcome comes once.
    void promote(boolean acceptDataLoss, Consumer<PromoteOutcome> outcome);

    /// Lets this member go on alone in a new generation (`raft`), if no majority answers and no member that does has a
    /// more complete log. The outcome comes once, within about a second.
    default void recover(RecoveryWish wish, Consumer<RecoveryOutcome> outcome) {
        outcome.accept(RecoveryOutcome.refused("only mode raft needs a majority: see 'trijet promote --help'", 0));
    }

    default RecoveryStatus recovery() {
        return RecoveryStatus.NEVER;
    }

    /// Hands the lead to another member (`raft`), as Raft's leadership transfer does: it ends within a bounded
    /// wait, and while it runs nothing is appended (`Listener.fenced`). The outcome comes once.
    void transfer(NodeId to, Consumer<TransferOutcome> outcome);

    /// Runs `then` once it is certain that at the moment of this call no other member led, so that what is
    /// known here is the newest there is (Raft's read-index); `otherwise` if that cannot be had: this member
    /// does not lead, or stops leading. Outside of `raft` a leader is certain of it at once.
    void confirmLead(Runnable then, Runnable otherwise);

    /// Members came or left (`raft`): `numbered` has them by number, empty where one has left, and only grows at
    /// its end. `preferred` is to lead if it can. A member that came learns; who votes is another matter.
    void become(List<Optional<NodeId>> numbered, NodeId preferred);

    /// These data directories may vote from the start in a shard that the cluster got later (`raft`), by the
    /// numbers of their members. Often the same. Changes nothing where this directory is none of them, or has heard
    /// who votes.
    void found(SortedMap<Integer, String> founders);

    /// What keeps the cluster from this feature level: the other members that do not know it, or that are not
    /// heard and may be of any version. Empty if nothing does.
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

    /// Prepares for the end of the process: nothing becomes safe any more, what was appended is forced, and
    /// replicas that keep up get it all. Call it once nothing new is appended. The others learn that this node
    /// leaves from `FailureDetector.leave`.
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

        /// The log begins at `position` now: what lay below is gone. False if what was derived of it does not
        /// reach that far; it will be told to be `emptied` then.
        boolean begun(long position);

        /// The log goes on at `position`, or begins anew there, and no state is here any more: everything
        /// derived is void, and nothing can be served until `restored`, or `truncated`, tells the state.
        void emptied(long position);

        /// The log has come to `position`, and this leader's checkpoint is the state there. The log may begin
        /// before, and all below `position` is safe. It should be durable when this returns. Until the latest
        /// checkpoint is as young, it comes again at each start, before anything else.
        void restored(long position, byte[] state);

        /// This member belongs to a newer generation now, whose log may go on differently.
        default void recovered() {}

        /// This member leads and is about to hand over: what is appended during this call goes to the next leader.
        default void handsOver() {}

        /// From now on nothing may be appended although this member leads: it hands over. Or it goes on again
        /// (false).
        default void fenced(boolean isFenced) {}

        /// This member stopped acknowledging because its own disk or lane does not keep up, or goes on again
        /// (empty).
        default void troubled(String why) {}

        /// The disk failed or an invariant broke: the node must end.
        void failed(IOException why);
    }
}
