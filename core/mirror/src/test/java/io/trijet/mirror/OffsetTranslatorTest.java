// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Tuning;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class OffsetTranslatorTest {
    private final SkippingTimer timer = new SkippingTimer();
    private final OneQueueSite source = new OneQueueSite("orders");
    private final OneQueueSite destination = new OneQueueSite("orders");
    private final List<String> notes = new ArrayList<>();
    private final MirrorParts parts = new MirrorParts(
            "mirror", queues(source), queues(destination), timer, new MirrorNotes(notes::add), Tuning.STANDARD);
    private final OffsetTranslator translator = new OffsetTranslator(parts, "billing");

    private SiteQueues queues(OneQueueSite site) {
        return new SiteQueues(
                new SiteCalls(site.connect()), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
    }

    private MirroredTopic newTopic() {
        var topic = new MirroredTopic("orders", new CopyBackRule(parts, "orders", Optional.empty()), Tuning.STANDARD);
        topic.atDestination(new TreeMap<>(Map.of(destination.queue.brokerName(), 1)));
        return topic;
    }

    private void translate(MirroredTopic... topics) {
        var round = new OffsetTranslator.Round(
                List.of(topics), new TreeMap<>(), new ConcurrencyLimiter(1), new LeftBehind(parts), false);
        translator.copy(GroupConfig.named("billing"), round).join();
    }

    @Test
    void offset_zero_is_committed_on_a_broker_that_reports_it_for_a_missing_offset() {
        destination.storeCopy(source.store());
        destination.committed = -1;

        translate(newTopic());

        assertThat(destination.committed).isZero();
    }

    @Test
    void an_offset_beyond_the_end_of_the_source_queue_passes_no_copy() {
        destination.storeCopy(source.store());
        source.committed = 2;
        destination.committed = -1;

        translate(newTopic());

        assertThat(destination.committed).isZero();
    }

    @Test
    void an_offset_beyond_the_end_of_the_retry_queue_hides_no_retries() {
        var progress = Map.of(
                source.queue,
                new ConsumeStats.Progress(1, 1, 1, 0),
                new MessageQueue("%RETRY%billing", "broker-a", 0),
                new ConsumeStats.Progress(2, 3, 3, 0));

        new LeftBehind(parts).ofGroup("billing", Set.of("orders"), progress).join();

        assertThat(notes).anyMatch(note -> note.contains("2 retry messages of group billing"));
    }

    @Test
    void rounds_fail_until_the_offset_is_durable() {
        destination.storeCopy(source.store());
        source.committed = 1;
        destination.maxDurableOffset = 0;
        var topic = newTopic();
        for (int round = 0; round < 2; round++)
            assertThatThrownBy(() -> translate(topic)).hasCauseInstanceOf(SiteException.class);

        destination.maxDurableOffset = 1;
        translate(topic);

        assertThat(destination.committed).isOne();
    }

    @Test
    void a_recreated_topic_is_translated_although_its_offsets_are_the_same() {
        destination.storeCopy(source.store());
        source.committed = 1;
        translate(newTopic());
        destination.committed = -1;

        translate(newTopic());

        assertThat(destination.committed).isOne();
    }

    @Test
    void the_search_for_unlisted_groups_fails_a_round_only_if_a_retry_can_help() {
        var round = new OffsetTranslator.Round(
                List.of(newTopic()), new TreeMap<>(), new ConcurrencyLimiter(1), new LeftBehind(parts), true);

        source.groupsQueryCode = ResponseCode.SYSTEM_BUSY;
        assertThat(new UnlistedGroups(parts).report(round, _ -> true).exceptionNow())
                .matches(failure -> failure instanceof SiteException known && known.isTransient());

        source.groupsQueryCode = ResponseCode.NO_PERMISSION;
        assertThat(new UnlistedGroups(parts).report(round, _ -> true)).isCompleted();
    }

    @Test
    void a_topic_is_remembered_only_while_it_is_mirrored() {
        destination.store();
        source.store();
        var topic = newTopic();
        translate(topic);
        source.committed = 1;
        translate(topic);
        assertThat(notes).hasSize(1);

        translate();
        translate(topic);

        assertThat(notes).hasSize(2);
    }
}
