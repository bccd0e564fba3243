// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.retry.RedriveHistory;
import io.trijet.broker.timer.SmallLog;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Retries and redrives of a topic that is kept longer than the log.
final class RetryRetentionTest {
    private static final String RETRIES = "%RETRY%g";
    private static final String LETTERS = "%DLQ%g";
    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofSeconds(5), Long.MAX_VALUE));
    private final PoppingClient consumer = new PoppingClient(world, "g");

    RetryRetentionTest() {
        world.createTopic("T", 1, "+reserve.time=48");
        world.createTopic(LETTERS, 1, "+reserve.time=48");
        consumer.configure("\"retryMaxTimes\":16");
    }

    private void fail(String body, int delayLevel) {
        world.send("T", 0, body);
        var message = SmallLog.oldest(world, "T").getLast();
        SmallLog.sendBack(world, message, delayLevel);
        commit("T", message.queueOffset() + 1);
        world.settle();
    }

    private void commit(String topic, long offset) {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", topic)
                .add("queueId", 0)
                .add("commitOffset", offset);
        assertThat(consumer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, fields).code())
                .isZero();
    }

    private void expireLogAndChangeLeader() {
        world.send("plain", 0, "expires");
        SmallLog.fill(world, 3);
        assertThat(SmallLog.oldest(world, "plain")).isEmpty();
        var leader = world.leader();
        leader.cutPower();
        world.settle();
        leader.start();
        world.settle();
    }

    private void pass(int hours) {
        for (int i = 0; i < 3; i++)
            world.node(i).machine().clock().jumpWall(Duration.ofHours(hours).toMillis());
        world.world.runFor(30 * SECOND);
    }

    private List<String> retries() {
        return SmallLog.oldest(world, RETRIES).stream().map(ConsumerWorld::text).toList();
    }

    private RedriveHistory history(StoredMessage letter) {
        var history = new RedriveHistory(
                "g", letter.offsetMessageId(), letter.properties().get(PropertyNames.UNIQUE_KEY));
        for (var query : history.queries()) {
            var answer = world.ask(
                    world.leader(),
                    world.connect(),
                    RequestCode.QUERY_MESSAGE,
                    query.wire().fields());
            assertThat(answer.code()).isIn(ResponseCode.SUCCESS, ResponseCode.QUERY_NOT_FOUND);
            ConsumerWorld.messages(answer).forEach(history::add);
        }
        return history;
    }

    private void redrive(StoredMessage letter) {
        var redrive = history(letter).redrive(letter);
        var frame = RequestEncoder.frame(redrive.content(), redrive.header());
        var response = world.ask(world.leader(), world.connect(), frame.code(), frame.fields(), frame.body());
        assertThat(redrive.outcome(Response.of(response))).isEqualTo(CallOutcome.applied());
    }

    @Test
    void a_retry_outlives_the_log_until_it_is_consumed_or_its_original_expires() {
        fail("consumed", 1);
        fail("owed", 1);
        commit(RETRIES, 1);
        expireLogAndChangeLeader();
        assertThat(retries()).containsExactly("owed");
        fail("consumed later", 1);
        commit(RETRIES, 3);
        expireLogAndChangeLeader();
        assertThat(retries()).isEmpty();

        fail("abandoned", 1);
        expireLogAndChangeLeader();
        pass(47);
        assertThat(retries()).containsExactly("abandoned");
        pass(2);
        assertThat(retries()).isEmpty();
    }

    @Test
    void a_preview_counts_only_the_retries_that_go_with_the_log() {
        for (int i = 0; i < 3; i++) world.node(i).restartWith(SmallLog.keeping(Duration.ofHours(1), Long.MAX_VALUE));
        world.world.runFor(15 * SECOND);
        fail("consumed", 1);
        SmallLog.fill(world, 3);
        long whileOwed = preview();

        commit(RETRIES, 1);
        world.settle();

        assertThat(preview()).isEqualTo(whileOwed + 1);
    }

    private long preview() {
        var cluster = world.leader().broker().retention();
        var change = new SettingsChange(new TreeMap<>(Map.of("retention", "1")), List.of());
        var counts = new ArrayList<Long>();
        cluster.forecasts()
                .of(ConsumerWorld.SHARD)
                .orElseThrow()
                .count(cluster.after(SettingScope.CLUSTER, change), counts::add);
        world.settle();
        return counts.getFirst();
    }

    @Test
    void a_retry_that_the_group_has_rewound_to_outlives_the_log() {
        fail("rewound", 1);
        commit(RETRIES, 1);
        world.settle();
        commit(RETRIES, 0);
        expireLogAndChangeLeader();
        assertThat(retries()).containsExactly("rewound");
    }

    @Test
    void a_retry_that_waits_while_the_log_is_deleted_and_the_leader_changes_is_kept_once() {
        fail("waits", 4);
        for (int i = 0; i < 3; i++) expireLogAndChangeLeader();
        assertThat(retries()).containsExactly("waits");
    }

    @Test
    void a_redriven_copy_that_was_popped_and_not_acknowledged_outlives_the_log() {
        fail("dead", -1);
        redrive(SmallLog.oldest(world, LETTERS).getFirst());
        assertThat(consumer.popBodies("T")).containsExactly("dead");
        expireLogAndChangeLeader();
        assertThat(consumer.popBodies("T")).containsExactly("dead");
    }

    @Test
    void a_redrive_history_outlives_the_log_and_expires_with_its_dead_letter() {
        fail("redriven", -1);
        fail("left", -1);
        var letters = SmallLog.oldest(world, LETTERS);
        var letter = letters.getFirst();
        redrive(letter);
        assertThat(history(letter).timesMillis()).hasSize(1);
        commit(RETRIES, 1);
        expireLogAndChangeLeader();
        pass(47);
        assertThat(retries()).isEmpty();
        assertThat(history(letter).timesMillis()).hasSize(1);
        assertThat(history(letters.getLast()).timesMillis()).isEmpty();

        redrive(letter);
        assertThat(history(letter).timesMillis()).as("on purpose").hasSize(2);
        pass(2);
        assertThat(SmallLog.oldest(world, LETTERS)).isEmpty();
        assertThat(history(letter).timesMillis())
                .as("the first mark has expired")
                .hasSize(1);
    }
}
