// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.log.BackupPiece;
import io.trijet.environment.QueryCaller;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.record.RecordReader;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// What a node of a running cluster gives to a backup.
final class BackupSourceTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
    private final ConsumerWorld.Node follower = world.node(0).leads() ? world.node(1) : world.node(0);

    BackupSourceTest() {
        world.createTopic("orders", 1);
        world.send("orders", 0, "the first order");
        world.settle();
    }

    private <T> T ask(Consumer<QueryCaller<T>> request) {
        var answers = new ArrayList<T>();
        request.accept(answers::add);
        assertThat(world.world.runUntil(() -> !answers.isEmpty(), 10 * ConsumerWorld.SECOND))
                .isTrue();
        return answers.getFirst();
    }

    private ConfirmedEnd confirmedEnd() {
        return ask(answer -> ConfirmedEnd.request(follower.broker(), ConsumerWorld.SHARD, answer));
    }

    private BackupPiece piece(ConsumerWorld.Node node) {
        return ask(answer -> node.broker().backupPiece(ConsumerWorld.SHARD, 0, answer));
    }

    @Test
    void a_follower_returns_the_leaders_end_and_none_while_it_is_cut_off() {
        assertThat(confirmedEnd())
                .isEqualTo(new ConfirmedEnd.At(piece(world.leader()).safeEnd()));

        for (int number = 0; number < 3; number++)
            world.network.cut(
                    follower.machine().id(), world.node(number).machine().id());
        world.send("orders", 0, "an order that the follower lacks");
        assertThat(confirmedEnd()).isEqualTo(new ConfirmedEnd.NoLeader());
    }

    @Test
    void a_restarted_sync_leader_confirms_no_end_until_its_replica_returns() {
        var pair = ConsumerWorld.of(ReplicationMode.SYNC, 2);
        pair.createTopic("orders", 1);
        pair.send("orders", 0, "an acknowledged order");
        var leader = pair.node(0);
        // It leads only after it has heard from the replica, which dies before it stores the new term.
        pair.node(1).machine().disk().fsyncTakes(ConsumerWorld.SECOND, 2 * ConsumerWorld.SECOND);
        leader.cutPower();
        leader.start();
        assertThat(pair.world.runUntil(leader::leads, 60 * ConsumerWorld.SECOND))
                .isTrue();
        pair.node(1).kill();

        var ends = new ArrayList<ConfirmedEnd>();
        ConfirmedEnd.request(leader.broker(), ConsumerWorld.SHARD, ends::add);
        pair.world.runFor(10 * ConsumerWorld.SECOND);
        assertThat(ends).containsExactly(new ConfirmedEnd.NoLeader());

        pair.node(1).machine().disk().fsyncTakes(ConsumerWorld.MILLI, 2 * ConsumerWorld.MILLI);
        pair.node(1).start();
        pair.world.runFor(10 * ConsumerWorld.SECOND);
        ConfirmedEnd.request(leader.broker(), ConsumerWorld.SHARD, ends::add);
        pair.settle();
        assertThat(ends.getLast()).isInstanceOf(ConfirmedEnd.At.class);
    }

    @Test
    void a_damaged_record_is_not_given_to_a_backup() throws Exception {
        assertThat(follower.rot("the first order")).isTrue();

        var piece = piece(follower);
        var records = RecordReader.verifying(piece.records(), 0);
        long end = 0;
        while (records.next()) end = records.end();
        assertThat(end).isLessThan(piece.safeEnd());
    }
}
