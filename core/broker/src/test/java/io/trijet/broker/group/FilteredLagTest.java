// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A lite pull consumer that wants the tag `A`. It has received and committed the first message, and ten with another
/// tag follow.
final class FilteredLagTest {
    private final OwedWorld owed = new OwedWorld();

    FilteredLagTest() {
        owed.createGroup();
        owed.send("A", 1);
        owed.send("B", 10);
        owed.commit(1);
    }

    private Frame pull(long offset, String type, String expression) {
        int flags = PullSysFlag.SUBSCRIPTION | PullSysFlag.LITE_PULL;
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", 0)
                .add("queueOffset", offset)
                .add("maxMsgNums", 32)
                .add("sysFlag", flags)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subVersion", 0)
                .add("expressionType", type)
                .add("subscription", expression);
        var answer = owed.world.ask(
                owed.world.leader(), owed.world.connect(), RequestCode.LITE_PULL_MESSAGE, fields.build());
        owed.pass(7);
        return answer;
    }

    private Frame pull(long offset) {
        return pull(offset, "TAG", "A");
    }

    @Test
    void filtered_messages_are_neither_lag_nor_dropped_and_the_offset_stays() {
        pull(1);
        owed.commit(1);
        owed.assertLag(0);
        owed.expireAll();
        owed.assertLag(0);
        assertThat(owed.offset()).isEqualTo(1);
        owed.send("A", 1);
        pull(11);
        owed.assertLag(1);
        owed.commit(12);

        owed.assertLag(0);
        assertThat(owed.dropped()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            value = {"TAG, A", "SQL92, TAGS = 'A'"},
            quoteCharacter = '"')
    void a_new_leader_scans_what_the_consumer_has_passed_before(String type, String expression) {
        pull(1, type, expression);
        owed.send("B", 70);
        owed.restartLeader();
        owed.assertLag(70);
        pull(81, type, expression);

        owed.assertLag(0);
    }

    @Test
    void a_new_leader_loads_the_passed_messages_that_are_not_in_the_page_cache() {
        pull(1, "SQL92", "TAGS = 'A'");
        owed.send("B", 70);
        owed.restartLeader();
        owed.assertLag(70);
        var cache = owed.world.leader().machine.disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();

        pull(81, "SQL92", "TAGS = 'A'");
        owed.pass(30);

        assertThat(cache.loadCount()).isPositive();
        owed.assertLag(0);
    }

    @Test
    void a_matching_message_that_is_not_committed_stays_owed() {
        owed.send("A", 1);
        owed.send("B", 5);
        pull(1);
        pull(17);
        owed.assertLag(6);
        owed.commit(12);
        pull(17);

        owed.assertLag(0);
    }

    @Test
    void a_consumer_with_another_filter_gets_the_passed_messages_and_is_owed_them() {
        pull(1);

        assertThat(ConsumerWorld.messages(pull(owed.offset(), "TAG", "A || B"))).hasSize(10);
        owed.assertLag(10);
    }

    @Test
    void a_consumer_that_seeks_back_is_owed_everything_from_there() {
        pull(1);
        owed.commit(0);
        pull(0);

        owed.assertLag(11);
    }
}
