// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.name.Names;
import org.junit.jupiter.api.Test;

/// How a reset ends if no commit proves that it was followed.
final class ResetEndingsTest extends ResetWorld {
    @Test
    void a_consumer_that_never_commits_is_not_rewound_by_the_next_leader() {
        reset(3);
        follow(10, 3);
        pass(70, () -> pull(consumer, 10));
        replaceLeader();
        assertThat(pull(consumer, 10)).isEqualTo("read to 10");
    }

    /// Runs a job that stores its own offset four times, on new connections, and returns how often it was rewound.
    private int rewindsOfJob(int pauseSeconds, boolean commits) {
        reset(3);
        int rewinds = 0;
        for (int run = 0; run < 4; run++) {
            var line = world.connect();
            if (pull(line, 10).equals("moved to 3")) {
                rewinds++;
                assertThat(pull(line, 3)).isEqualTo("read to 10");
            }
            if (commits) commit(line, 10);
            line.hangUp();
            world.world.runFor(pauseSeconds * SECOND);
        }
        assertThat(committed()).isEqualTo(commits ? 10 : 3);
        return rewinds;
    }

    @Test
    void a_frequent_short_job_with_its_own_offsets_is_not_rewound_forever() {
        assertThat(rewindsOfJob(65, false)).isEqualTo(2);
        assertThat(rewindsOfJob(65, true)).isEqualTo(2);
    }

    @Test
    void a_rare_short_job_with_its_own_offsets_is_rewound_once() {
        assertThat(rewindsOfJob(305, true)).isOne();
    }

    @Test
    void a_client_with_a_connection_for_each_request_gets_past_a_reset() {
        reset(3);
        pass(130, () -> {
            pull(world.connect(), query(world.connect()));
            commit(world.connect(), 10);
        });
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void a_reset_that_no_consumer_has_followed_outlasts_its_guard() {
        reset(3);
        assertThat(pull(consumer, 10)).isEqualTo("moved to 3");
        pass(310, () -> {});
        commit(consumer, 10);
        follow(10, 3);
    }

    @Test
    void a_pop_that_finds_nothing_ends_the_resets_of_its_queue_and_of_the_retries() {
        reset(10);
        world.send(Names.retryTopic(group), 0, "failed");
        var retries = Fields.of("topic", Names.retryTopic(group), "group", group, "timestamp", "-1");
        assertThat(world.ask(node, consumer, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, retries)
                        .code())
                .isZero();
        assertThat(pending()).hasSize(2);
        postOrderedPop();
        assertThat(pending()).isEmpty();
    }

    private int postOrderedPop() {
        var fields = queue().add("maxMsgNums", 4)
                .add("invisibleTime", 600_000)
                .add("pollTime", 15_000)
                .add("bornTime", 0)
                .add("initMode", 0)
                .add("order", true);
        int opaque = world.post(world.leader(), consumer, RequestCode.POP_MESSAGE, fields.build());
        world.settle();
        return opaque;
    }

    @Test
    void a_reset_past_a_poison_message_frees_an_ordered_pop_that_waits_behind_it() {
        postOrderedPop();
        int blocked = postOrderedPop();
        assertThat(consumer.answer(blocked)).isEmpty();
        reset(1);
        world.settle();
        assertThat(ConsumerWorld.bodies(consumer.answer(blocked).orElseThrow()))
                .containsExactly("m1", "m2", "m3", "m4");
    }
}
