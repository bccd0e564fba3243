// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateHistoryTest {
    private final StateHistory history = new StateHistory(Tuning.STANDARD);

    private static StateChange topic(String name) {
        return new StateChange.TopicsPut(List.of(TopicConfig.of(name, 1, 6)));
    }

    private static List<String> topicsOf(BrokerState state) {
        return state.catalog().topics().stream().map(TopicConfig::name).toList();
    }

    private static StateChange commit(int queueId) {
        return new StateChange.OffsetsCommitted(
                List.of(new StateChange.GroupOffset("g", new QueueKey("T", queueId), 1)));
    }

    @Test
    void with_many_uncommitted_changes_the_catalog_is_safe_at_once_and_offsets_are_replayed() {
        for (int end = 1; end <= 10_000; end++) history.apply(end, end == 5_000 ? topic("A") : commit(end), 50);

        history.safe(6_000);
        assertThat(topicsOf(history.safe())).containsExactly("A");
        assertThat(history.end()).as("the last state that was kept").isEqualTo(5_000);

        for (int end = 1; end <= 6_000; end++)
            history.passed(end, MemorySegment.ofArray(StateChangeCodec.encode(commit(end))));
        assertThat(history.safe().offsetCount()).isEqualTo(5_999);
        assertThat(history.latest().offsetCount()).isEqualTo(9_999);

        history.safe(10_000);
        assertThat(history.safe()).isSameAs(history.latest());
    }

    /// During a rotation, the leader logs such a record every minute, even if no slave commits it.
    @Test
    void uncommitted_uses_of_secrets_do_not_each_retain_a_state() {
        var user = new User("ann", "plain:one", true, true).rotated("plain:two", Long.MAX_VALUE);
        history.restart(0, new BrokerState().after(new StateChange.UserPut(user)));
        for (int end = 1; end <= 10_000; end++) history.apply(end, secretUsed(end), 50);

        history.safe(9_000);
        assertThat(history.end()).as("the last state that was kept").isLessThan(1_000);

        for (int end = 1; end <= 9_000; end++)
            history.passed(end, MemorySegment.ofArray(StateChangeCodec.encode(secretUsed(end))));
        assertThat(history.safe().catalog().access().users())
                .containsExactly(user.with(new SecretRotation("plain:one", Long.MAX_VALUE, 9_000, 0)));
        history.safe(10_000);
        assertThat(history.safe()).isSameAs(history.latest());
    }

    private static StateChange secretUsed(long millis) {
        return new StateChange.SecretsUsed(List.of(new SecretUse("ann", millis, 0)));
    }

    /// Idle consumers repeat their commits every 5 s, and each uncommitted change of the catalog retains a state.
    @Test
    void retained_states_share_the_offsets_that_were_only_repeated() {
        history.apply(1, commit(0), 50);
        history.apply(2, topic("A"), 50);
        var before = history.latest().offsetsOf("g");

        history.apply(3, commit(0), 50);
        history.apply(4, topic("B"), 50);

        assertThat(history.latest().offsetsOf("g")).isSameAs(before);
    }

    @Test
    void a_change_is_in_the_safe_state_once_its_whole_record_is_safe() {
        history.apply(100, topic("A"), 50);
        history.apply(200, topic("B"), 50);
        history.safe(199);

        assertThat(topicsOf(history.latest())).containsExactly("A", "B");
        assertThat(topicsOf(history.safe())).containsExactly("A");
        assertThat(history.end()).isEqualTo(100);

        history.safe(200);
        assertThat(history.safe()).isSameAs(history.latest());
        assertThat(history.end()).isEqualTo(200);
    }

    @Test
    void a_rewind_discards_the_uncommitted_changes() {
        history.safe(100);
        history.apply(100, topic("A"), 50);
        history.apply(200, topic("B"), 50);

        history.rewind();

        assertThat(topicsOf(history.latest())).containsExactly("A");
        history.apply(180, topic("C"), 50);
        history.safe(180);
        assertThat(topicsOf(history.safe())).containsExactly("A", "C");
    }

    @Test
    void a_restart_replaces_the_history_with_the_given_state_and_position() {
        history.apply(100, topic("A"), 50);

        history.restart(50, new BrokerState().after(topic("B")));

        assertThat(topicsOf(history.latest())).containsExactly("B");
        assertThat(history.end()).isEqualTo(50);
    }

    /// The record at index `i` of the log ends at `i + 1`, and adds one topic or one offset.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_safe_and_latest_states_match_the_log_whichever_versions_were_skipped(int seed) {
        var random = new Random(seed);
        var small = new StateHistory(_ -> 1 + (seed - 1) * 2_000);
        var log = new ArrayList<StateChange>();
        int safe = 0;
        for (int step = 0; step < 200; step++) {
            switch (random.nextInt(15)) {
                case 0 -> {
                    small.rewind();
                    log.subList(safe, log.size()).clear();
                }
                case 1, 2 -> {
                    int next = random.nextInt(safe, log.size() + 1);
                    small.safe(next);
                    assertThat(topicsOf(small.safe())).hasSize(topicCount(log.subList(0, next)));
                    for (; safe < next; safe++)
                        small.passed(safe + 1L, MemorySegment.ofArray(StateChangeCodec.encode(log.get(safe))));
                }
                default -> {
                    log.add(random.nextInt(5) == 0 ? topic("T" + step) : commit(step));
                    small.apply(log.size(), log.getLast(), 50);
                }
            }
            assertThat(small.end()).isEqualTo(safe);
            assertThat(small.safe().offsetCount()).isEqualTo(safe - topicCount(log.subList(0, safe)));
            assertThat(small.latest().offsetCount()).isEqualTo(log.size() - topicCount(log));
        }
    }

    private static int topicCount(List<StateChange> changes) {
        return (int)
                changes.stream().filter(StateChange.TopicsPut.class::isInstance).count();
    }
}
