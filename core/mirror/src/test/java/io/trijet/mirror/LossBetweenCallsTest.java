// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A site loses data while the mirror waits for a response, and no call fails.
final class LossBetweenCallsTest {
    private final SkippingTimer timer = new SkippingTimer();
    private final OneQueueSite source = new OneQueueSite("orders");
    private final OneQueueSite destination = new OneQueueSite("orders");
    private final MirrorParts parts = new MirrorParts(
            "mirror", queues(source), queues(destination), timer, new MirrorNotes(_ -> {}), Tuning.STANDARD);
    private final CopyBackRule rule = new CopyBackRule(parts, "orders", Optional.of(NamePattern.of("")));
    private final QueueProgress progress = new QueueProgress(
            parts,
            new QueueCopier.Pair(source.queue, destination.queue, new CopyIndex(Tuning.STANDARD), rule),
            new BookmarkStore(parts.source().calls(), "mirror"));

    private SiteQueues queues(OneQueueSite site) {
        return new SiteQueues(
                new SiteCalls(site.connect()), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
    }

    private StoredMessage copyOne() {
        return destination.storeCopy(source.store());
    }

    private void passOutage() {
        timer.after(MirrorParts.HISTORY_CHANGE.toNanos()).join();
    }

    /// The site keeps so many messages, and then stores new ones.
    private void restore(OneQueueSite site, int keptCount, int newCount) {
        site.messages.subList(keptCount, site.messages.size()).clear();
        site.minOffset = 0;
        site.committed = 0;
        passOutage();
        for (int i = 0; i < newCount; i++) site.store();
    }

    private static void assertFails(CompletableFuture<?> work) {
        assertThat(work).isCompletedExceptionally();
        assertThat(work.exceptionNow()).isInstanceOf(SiteException.class);
    }

    @Test
    void a_concurrent_check_does_not_cover_a_copy_that_is_acknowledged_meanwhile() {
        copyOne();
        progress.resume().join();
        long sentNanos = timer.nanos();
        var lost = QueueScan.Entry.of(destination.queue, copyOne()).place();
        restore(destination, 1, 5);
        var response = destination.delayNext(RequestCode.PULL_MESSAGE);
        var concurrent = progress.confirm();

        progress.confirmSent(lost.offset(), sentNanos).join();
        progress.advance(progress.bookmark().with(Anchors.NONE.after(lost)));
        response.run();

        assertThat(concurrent).isCompleted();
        assertFails(progress.confirmDestination());
    }

    @Test
    void a_concurrent_check_does_not_cover_the_copy_at_which_the_mirror_resumes() {
        copyOne();
        progress.resume().join();
        copyOne();
        var extent = destination.delayNext(RequestCode.GET_MAX_OFFSET);
        var resumed = progress.resume();
        var page = destination.delayNext(RequestCode.PULL_MESSAGE);
        extent.run();

        restore(destination, 1, 5);
        progress.confirm().join();
        page.run();

        assertThat(resumed).isCompleted();
        assertFails(progress.confirmDestination());
    }

    @Test
    void the_minimum_offset_of_a_lost_source_hides_no_message() {
        source.store();
        source.storeCopy(destination.store());
        source.minOffset = 1;
        source.committed = 2;
        destination.minOffset = 1;
        var response = source.delayNext(RequestCode.QUERY_CONSUMER_OFFSET);
        var resumed = progress.resume();

        restore(source, 0, 1);
        source.storeCopy(destination.store());
        response.run();

        assertFails(resumed);
        progress.resume().join();
        assertThat(progress.bookmark().nextOffset()).isZero();
    }

    /// The group has consumed both messages at the source. No copier has a bookmark yet.
    private CompletableFuture<Void> translate() {
        for (int i = 0; i < 2; i++) copyOne();
        source.committed = 2;
        var topic = new MirroredTopic("orders", rule, Tuning.STANDARD);
        topic.atDestination(new TreeMap<>(Map.of(destination.queue.brokerName(), 1)));
        var round = new OffsetTranslator.Round(
                List.of(topic), new TreeMap<>(), new ConcurrencyLimiter(1), new LeftBehind(parts), false);
        return new OffsetTranslator(parts, "billing").copy(GroupConfig.named("billing"), round);
    }

    private void assertGroupStaysIfRebuiltDuring(int request) {
        var response = destination.delayNext(request);
        var translated = translate();

        restore(destination, 0, 5);
        response.run();

        assertThat(destination.committed).isZero();
        assertFails(translated);
    }

    @Test
    void a_group_does_not_pass_a_page_that_the_destination_has_lost() {
        assertGroupStaysIfRebuiltDuring(RequestCode.PULL_MESSAGE);
    }

    @Test
    void a_group_does_not_move_to_the_minimum_offset_of_a_lost_destination() {
        destination.minOffset = 1;
        assertGroupStaysIfRebuiltDuring(RequestCode.GET_MIN_OFFSET);
    }

    @Test
    void a_slow_search_moves_the_group_if_nothing_is_lost() {
        destination.store();
        destination.minOffset = 1;
        var response = destination.delayNext(RequestCode.PULL_MESSAGE);
        var translated = translate();

        passOutage();
        response.run();

        assertThat(translated).isCompleted();
        assertThat(destination.committed).isEqualTo(3);
    }

    @Test
    void dead_letters_are_copied_if_their_queue_ends_below_the_committed_offset() {
        var old = new OneQueueSite("%DLQ%billing");
        var own = new OneQueueSite("%DLQ%billing");
        old.store();
        old.committed = 5;

        copyDeadLetters(old, own);

        assertThat(own.messages).hasSize(1);
        assertThat(old.committed).isOne();
    }

    @Test
    void dead_letters_are_copied_only_after_their_missing_topic_is_created() {
        var old = new OneQueueSite("%DLQ%billing");
        var own = new OneQueueSite("%DLQ%billing");
        old.store();
        own.hasTopic = false;
        var finishCreation = own.delayNext(RequestCode.UPDATE_AND_CREATE_TOPIC);

        var copied =
                new DeadLetterCopier(old.connect(), own.connect(), Set.of(), timer, _ -> {}, Tuning.STANDARD).run();
        assertThat(own.topicUpdateCount).isOne();
        assertThat(own.messages).isEmpty();
        finishCreation.run();

        assertThat(copied.resultNow()).containsEntry("billing", 1L);
        assertThat(own.messages).hasSize(1);
    }

    @Test
    void dead_letters_are_copied_if_an_earlier_pass_found_their_queue_lost_and_empty() {
        var old = new OneQueueSite("%DLQ%billing");
        var own = new OneQueueSite("%DLQ%billing");
        old.committed = 1;
        copyDeadLetters(old, own);
        old.store();

        copyDeadLetters(old, own);

        assertThat(own.messages).hasSize(1);
    }

    private void copyDeadLetters(OneQueueSite old, OneQueueSite own) {
        new DeadLetterCopier(old.connect(), own.connect(), Set.of(), timer, _ -> {}, Tuning.STANDARD)
                .run()
                .join();
    }
}
