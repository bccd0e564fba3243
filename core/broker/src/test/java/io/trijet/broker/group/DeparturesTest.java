// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.protocol.body.MessageModel.BROADCASTING;
import static io.trijet.protocol.body.MessageModel.CLUSTERING;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RemovalRequest;
import io.trijet.protocol.RequestCode;
import org.junit.jupiter.api.Test;

/// Which topics a group is owed. It has consumed 3 of the 10 messages in `T`.
final class DeparturesTest {
    private final OwedWorld owed = new OwedWorld();

    DeparturesTest() {
        owed.send("A", 10);
        owed.commit(3);
    }

    @Test
    void a_left_topic_has_no_lag_and_no_drops_through_a_stop_and_restarts_of_the_leader() {
        owed.run(CLUSTERING, "other", 60);
        owed.assertLag(0);
        owed.stop();
        for (int i = 0; i < OwedWorld.NODES; i++) owed.restartLeader();
        owed.assertLag(0);
        owed.expireAll();
        owed.ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));

        assertThat(owed.dropped()).isZero();
    }

    @Test
    void a_group_that_subscribes_again_resumes_at_its_offset_and_keeps_its_lag_when_it_stops() {
        owed.run(CLUSTERING, "other", 60);
        owed.run(CLUSTERING, "T", 10);
        owed.stop();

        owed.assertLag(7);
        assertThat(owed.offset()).isEqualTo(3);
    }

    @Test
    void a_short_time_without_a_subscription_and_a_long_stop_keep_the_lag() {
        for (int i = 0; i < 2; i++) {
            owed.run(CLUSTERING, "T", 10);
            owed.run(CLUSTERING, "other", 30);
            owed.assertLag(7);
        }
        owed.stop();
        owed.pass(120);

        owed.assertLag(7);
    }

    @Test
    void a_consumer_that_commits_without_a_subscription_keeps_the_lag_or_brings_it_back() {
        for (int i = 0; i < 8; i++) {
            owed.commit(3);
            owed.run(CLUSTERING, "other", 10);
            owed.assertLag(7);
        }
        owed.run(CLUSTERING, "other", 60);
        owed.assertLag(0);
        owed.commit(4);

        owed.assertLag(6);
    }

    @Test
    void a_broadcasting_group_has_no_lag_even_after_it_has_stopped() {
        owed.run(BROADCASTING, "T", 10);
        owed.assertOwed(0);
        owed.run(BROADCASTING, "T", 50);
        owed.stop();

        owed.assertLag(0);
    }

    @Test
    void a_group_that_was_never_created_has_lag() {
        owed.pass(120);

        owed.assertLag(7);
    }

    @Test
    void a_deleted_group_has_no_lag_until_it_exists_again() {
        owed.createGroup();
        owed.ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, Fields.of("groupName", "g"));
        owed.assertOwed(0);
        owed.restartLeader();
        owed.assertOwed(0);
        owed.createGroup();

        owed.assertLag(7);
    }

    @Test
    void a_topic_is_not_removed_while_a_member_subscribes_to_it() {
        owed.run(CLUSTERING, "T", 10);
        var request = new RemovalRequest("g", "T", false);
        var answer = owed.world.ask(owed.world.leader(), owed.world.connect(), request.code(), request.fields());

        assertThat(answer.remark()).contains("subscribes to T");
        owed.assertLag(7);
    }
}
