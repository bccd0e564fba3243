// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.Fork;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.IndexConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader rebuilds a damaged index, and resumes its term because no other node takes over.
final class ResumedTermTest {
    private static final int FIRST_TABLE_BYTE = 44;
    private static final int SENT = 40;
    private static final Duration REBUILD = Duration.ofMillis(200);

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT,
            3,
            settings -> settings.with(new IndexConfig(10, 1 << 20))
                    .with(settings.limits().with(Limit.OFFSET_BATCH, Duration.ofSeconds(1))));
    private final TestCluster.Node leader = cluster.node(0);
    private final List<TransferringReplication> replications = new ArrayList<>();

    @BeforeEach
    void start() {
        var usual = cluster.opener;
        cluster.opener = (mode, parts) -> {
            replications.add((TransferringReplication) usual.open(mode, parts));
            return replications.getLast();
        };
        cluster.start();
        cluster.pass(Duration.ofSeconds(3));
        var client = new TestClient(cluster, leader);
        for (int i = 0; i < SENT; i++) client.sendMessage("T", "message " + i);
        cluster.pass(Duration.ofSeconds(1));
    }

    @Test
    void a_send_waits_for_the_end_of_a_transfer_and_gets_the_next_offset() {
        long end = end();
        beginTransfer();
        rebuild();

        var client = new TestClient(cluster, leader);
        int number = client.sendMessage("T", 0, "waits", MessageProperties.NONE);
        cluster.pass(Duration.ofMillis(100));

        assertThat(end()).isEqualTo(end);
        assertThat(client.await(number).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(ConsumerWorld.number(client.answer(number), "queueOffset")).isEqualTo(SENT);
    }

    @Test
    void the_leader_logs_a_new_generation_once_a_transfer_has_failed() {
        long end = end();
        var replication = replications.getFirst();
        long term = leader.shard().replication().leadership().term();
        replication.addedForks.add(new Fork(Fork.Cause.RECOVERY, term, end));
        beginTransfer();
        rebuild();
        assertThat(end()).isEqualTo(end);

        cluster.pass(TransferringReplication.TRY);

        assertThat(end()).isGreaterThan(end);
    }

    @Test
    void the_leader_keeps_the_offsets_that_it_had_not_logged_yet() {
        var queue = Fields.builder().add("consumerGroup", "g").add("topic", "T").add("queueId", 0);
        var query = queue.build();
        var update = queue.add("commitOffset", 7).build();
        new TestClient(cluster, leader)
                .send(RequestCode.UPDATE_CONSUMER_OFFSET, update, Response.NO_BODY, Frame.ONE_WAY);
        cluster.pass(Duration.ofMillis(20));

        rebuild();

        var response = new TestClient(cluster, leader).ask(RequestCode.QUERY_CONSUMER_OFFSET, query);
        assertThat(response.fields().get("offset")).isEqualTo("7");
    }

    private void beginTransfer() {
        leader.broker().transfer(TestCluster.SHARD, new NodeId("n1"), _ -> {});
    }

    private void rebuild() {
        var index = leader.machine.disk().directory("group-0").directory("queues");
        index.rot(index.names().getFirst(), FIRST_TABLE_BYTE, 1);
        new TestClient(cluster, leader)
                .send(RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "T", 0, 0, 4, 0, "*", 1));
        cluster.pass(REBUILD);
        assertThat(leader.machine.meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isPositive();
    }

    private long end() {
        return leader.shard().replication().end();
    }
}
