// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Pulls of broadcasting consumers that have reconnected to another node without a heartbeat, as Java 4.9 does.
final class LapsedSubscriptionsTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    @BeforeEach
    void createTopic() {
        world.createTopic("T", 1);
    }

    private ClientLine register(String client, MessageModel model, long version) {
        var line = world.connect();
        world.heartbeat(world.node(1), line, client, "g", model, Subscription.ofTags("T", "*", version));
        pass(1);
        return line;
    }

    private void disconnect(ClientLine line) {
        line.hangUp();
        pass(1);
    }

    private void pass(int seconds) {
        world.world.runFor(Duration.ofSeconds(seconds).toNanos());
    }

    private int pull(long version) {
        var fields = ConsumerWorld.pull("g", "T", 0, 0, 0, 0, null, version);
        return world.ask(world.node(2), world.connect(), RequestCode.PULL_MESSAGE, fields)
                .code();
    }

    private long usedBytes() {
        return world.node(2).broker().parts().environment().memory().usedBytes(MemoryShare.CLIENTS);
    }

    @Test
    void subscriptions_of_a_disconnected_consumer_are_served_until_its_heartbeat_is_overdue() {
        long before = usedBytes();
        disconnect(register("c1", MessageModel.BROADCASTING, 100));
        assertThat(usedBytes()).isGreaterThan(before);

        pass(30);
        assertThat(pull(100)).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        pass(5);
        assertThat(pull(100)).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
        assertThat(usedBytes()).isEqualTo(before);
    }

    @Test
    void the_newest_subscription_is_kept_while_older_members_stay_or_leave() {
        var older = register("c1", MessageModel.BROADCASTING, 100);
        disconnect(register("c2", MessageModel.BROADCASTING, 200));
        assertThat(pull(200)).isEqualTo(ResponseCode.PULL_NOT_FOUND);

        disconnect(older);

        assertThat(pull(200)).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(pull(100)).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    /// The consumer might move on to a node that has restarted since, and so has never known its subscription.
    @Test
    void a_node_that_steps_down_waits_for_the_heartbeat_of_a_disconnected_broadcasting_consumer() {
        disconnect(register("c1", MessageModel.BROADCASTING, 100));
        var steppedDown = new ArrayList<Boolean>();

        world.node(2).broker().stepDown(Duration.ofSeconds(35), steppedDown::add);
        pass(20);
        assertThat(steppedDown).isEmpty();
        register("c1", MessageModel.BROADCASTING, 100);
        pass(2);

        assertThat(steppedDown).containsExactly(true);
    }

    @Test
    void a_new_process_never_gets_the_filter_of_its_predecessor() {
        disconnect(register("c1", MessageModel.BROADCASTING, 100));

        assertThat(pull(101)).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
        assertThat(pull(0)).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void nothing_is_kept_for_a_clustering_group() {
        disconnect(register("c1", MessageModel.CLUSTERING, 100));

        assertThat(pull(100)).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }
}
