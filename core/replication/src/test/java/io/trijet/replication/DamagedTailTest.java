// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.SECOND;
import static io.trijet.replication.ReplicatedShard.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.CommitLog;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/// A member that finds damage above its durable mark may have lost what it acknowledged.
final class DamagedTailTest {
    private static final String MARK = "durable-mark";

    private final ReplicatedShard cluster = ReplicatedShard.running(31, ReplicationMode.RAFT, 3);
    private final int first = cluster.awaitLeader();
    private final ShardMember leader = cluster.member(first);
    private final ShardMember holder = cluster.member((first + 1) % 3);
    private final ShardMember lagging = cluster.member((first + 2) % 3);

    DamagedTailTest() {
        cluster.sendSafely(first, 10);
        cluster.awaitInSync(first);
        cluster.run(SECOND);
    }

    private static SimulatedDisk shard(ShardMember member) {
        return member.disk().directory("group-0");
    }

    private static String segment(long position) {
        return String.format("%020d", position - position % SEGMENT_BYTES);
    }

    /// Two members have the last messages, and stop. The leader returns with a flipped bit in them.
    private void damageTheLeadersLastMessages() throws IOException {
        lagging.node.kill();
        var olderMark = shard(leader).bytes(MARK);
        long position = leader.log().end() + 50;
        cluster.sendSafely(first, 5);
        holder.node.kill();
        leader.node.kill();
        shard(leader).replace(MARK, MemorySegment.ofArray(olderMark));
        shard(leader).directory("log").rot(segment(position), position % SEGMENT_BYTES, 3);
        leader.start();
        lagging.start();
        cluster.run(10 * SECOND);
    }

    @Test
    void a_damaged_tail_prevents_the_election_of_a_leader_that_lacks_the_messages() throws IOException {
        damageTheLeadersLastMessages();
        assertThat(leader.isLeading() || lagging.isLeading()).isFalse();
        assertThat(leader.view().trouble()).contains("damaged end", "trijet log accept");

        holder.start();
        cluster.awaitInSync(cluster.awaitLeader());

        for (int member = 0; member < 3; member++) cluster.assertNothingLost(member);
        cluster.assertSameBytes();
    }

    @Test
    void a_member_with_a_damaged_tail_votes_once_an_operator_accepts_the_loss() throws IOException {
        damageTheLeadersLastMessages();
        leader.node.kill();
        assertThat(CommitLog.acceptLoss(shard(leader))).isTrue();
        leader.start();

        cluster.await("a leader", () -> leader.isLeading() || lagging.isLeading());
    }

    @Test
    void tail_damage_beyond_the_leaders_end_is_cleared_without_new_messages() {
        long end = holder.log().end();
        holder.node.kill();
        shard(holder).directory("log").rot(segment(end), end % SEGMENT_BYTES + 31, 0);
        holder.start();
        assertThat(holder.log().damage()).isPresent();

        cluster.await("repaired", () -> holder.log().damage().isEmpty());

        assertThat(leader.isLeading()).isTrue();
        assertThat(holder.log().end()).isEqualTo(end);
    }
}
