// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static io.trijet.mirror.CatalogSite.A;
import static io.trijet.mirror.CatalogSite.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.Permission;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A mirror writes topics and groups while an operator changes them at the destination.
final class ConcurrentChangesTest {
    private static final TopicConfig SOURCE = topic(2, Map.of("message.type", "FIFO", "reserve.size", "1GiB"));
    private static final TopicConfig OPERATORS = topic(8, Map.of("message.type", "NORMAL", "reserve.size", "9GiB"));

    private final CatalogSite site = new CatalogSite();
    private final MirrorNotes notes = new MirrorNotes(_ -> {});
    private final TopicCopier copier = new TopicCopier(new SiteCatalog(site.connect()), notes);

    private static TopicConfig topic(int queues, Map<String, String> attributes) {
        return TopicConfig.of("orders", queues, Permission.READ_WRITE).withAttributes(new TreeMap<>(attributes));
    }

    private CompletableFuture<?> round() {
        return copier.ensure(List.of(new TopicCopier.Model(SOURCE, false)), _ -> {});
    }

    private void failCreationAt(String broker) {
        site.topicWriteCode =
                fields -> broker.equals(fields.get("bname")) ? ResponseCode.SYSTEM_BUSY : ResponseCode.SUCCESS;
        assertThat(round()).isCompletedExceptionally();
        site.topicWriteCode = _ -> ResponseCode.SUCCESS;
    }

    @Test
    void a_repeated_creation_leaves_a_topic_that_an_operator_has_created() {
        failCreationAt(A);
        site.topics.put(A, OPERATORS);
        round().join();
        assertThat(site.topics).isEqualTo(Map.of(A, OPERATORS));
    }

    @Test
    void an_interrupted_creation_is_finished_without_reverting_a_raised_retention() {
        failCreationAt(B);
        var raised = topic(2, Map.of("message.type", "FIFO", "reserve.size", "9GiB"));
        site.topics.put(A, raised);
        round().join();
        assertThat(site.topics).isEqualTo(Map.of(A, raised, B, raised));
    }

    @Test
    void a_topic_that_is_created_after_the_listing_stays_as_it_is() {
        site.afterNextList(() -> site.topics.put(B, OPERATORS));
        for (int i = 0; i < 2; i++) round().join();
        assertThat(site.topics).isEqualTo(Map.of(B, OPERATORS));
    }

    @Test
    void a_type_that_is_set_after_the_listing_stays() {
        site.topics.put(A, topic(2, Map.of()));
        site.afterNextList(() -> site.topics.put(A, OPERATORS));
        for (int i = 0; i < 2; i++) round().join();
        assertThat(site.topics).isEqualTo(Map.of(A, OPERATORS));
    }

    @Test
    void a_missing_type_is_set_after_a_conflict_and_keeps_the_added_queues() {
        site.topics.put(A, topic(2, Map.of()));
        site.afterNextList(() -> site.topics.put(A, topic(8, Map.of())));
        for (int i = 0; i < 2; i++) round().join();
        assertThat(site.topics).isEqualTo(Map.of(A, topic(8, Map.of("message.type", "FIFO"))));
    }

    @Test
    void only_the_broker_that_rejects_an_attribute_goes_without_it() {
        site.topicWriteCode = fields -> B.equals(fields.get("bname"))
                        && String.valueOf(fields.get("attributes")).contains("reserve.size")
                ? ResponseCode.SYSTEM_ERROR
                : ResponseCode.SUCCESS;
        for (int i = 0; i < 2; i++) round().join();
        assertThat(site.topics).isEqualTo(Map.of(A, SOURCE, B, topic(2, Map.of("message.type", "FIFO"))));
    }

    @Test
    void a_group_setting_that_is_changed_after_the_listing_stays() {
        site.groups.put(A, GroupConfig.named("billing"));
        site.afterNextList(() -> site.groups.put(A, group(true, 5)));
        var timer = new SkippingTimer();
        var queues = new SiteQueues(site.connect(), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
        new GroupSettingsCopier(new MirrorParts("mirror", queues, queues, timer, notes, Tuning.STANDARD))
                .copy(List.of(group(false, 3)))
                .join();
        assertThat(site.groups).isEqualTo(Map.of(A, group(false, 5)));
    }

    private static GroupConfig group(boolean isEnabled, int maxRetries) {
        return GroupConfig.named("billing")
                .with(JsonObject.builder()
                        .put("consumeEnable", isEnabled)
                        .put("retryMaxTimes", maxRetries)
                        .build());
    }
}
