// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first messages of all sites have the same queue, offset, hosts, send time and store time.
final class MessageIdentityTest {
    private final SkippingTimer timer = new SkippingTimer();
    private final OneQueueSite source = new OneQueueSite("orders");
    private final OneQueueSite destination = new OneQueueSite("orders");
    private final OneQueueSite lost = new OneQueueSite("orders");
    private final MirrorParts parts = new MirrorParts(
            "mirror", queues(source), queues(destination), timer, new MirrorNotes(_ -> {}), Tuning.STANDARD);
    private final CopyBackRule rule = new CopyBackRule(parts, "orders", Optional.of(NamePattern.of("mirror")));

    private SiteQueues queues(OneQueueSite site) {
        return new SiteQueues(
                new SiteCalls(site.connect()), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
    }

    private static MessageProperties key(String key) {
        return MessageProperties.of(PropertyNames.UNIQUE_KEY, key);
    }

    /// Returns the properties of a copy. Earlier versions stored no id.
    private static MessageProperties copied(StoredMessage original, boolean storesId) {
        var mark = new CopyMark("mirror", "broker-a", 0, original.queueOffset());
        var properties = CopyProperties.of(original, Provenance.ofCopy(original, mark, List.of()));
        return storesId ? properties : properties.edit().remove("MIRRORED_ID").build();
    }

    private long id(StoredMessage message) {
        return QueueScan.Entry.of(source.queue, message).place().id();
    }

    private long translatedOffset() {
        var topic = new MirroredTopic("orders", rule, Tuning.STANDARD);
        topic.atDestination(new TreeMap<>(Map.of("broker-a", 1)));
        var round = new OffsetTranslator.Round(
                List.of(topic), new TreeMap<>(), new ConcurrencyLimiter(1), new LeftBehind(parts), false);
        new OffsetTranslator(parts, "billing")
                .copy(GroupConfig.named("billing"), round)
                .join();
        return destination.committed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_group_does_not_pass_a_lost_message_for_another_of_the_same_offset_and_time(boolean storesId) {
        var own = destination.store(key("Aa"));
        destination.store(copied(lost.store(key("BB")), storesId));
        source.store(copied(own, storesId));
        source.committed = 1;
        destination.committed = 1;

        assertThat(translatedOffset()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_lost_message_is_copied_back_although_another_has_its_offset_and_time(boolean storesId) {
        destination.store(copied(source.store(key("Aa")), storesId));
        var copy = QueueScan.Entry.of(source.queue, source.store(copied(lost.store(key("BB")), storesId)));

        var selected =
                new CopySelection(parts, "orders", rule).of(List.of(copy)).join();

        assertThat(selected.wanted()).containsOnlyKeys(1L);
    }

    @Test
    void a_consumed_copy_marks_only_its_own_original_as_consumed() {
        var own = destination.store(key("Aa"));
        var other = destination.store(copied(lost.store(key("BB")), true));
        source.store(copied(own, true));
        var origin = new ConsumedCopies.Origin(parts.source().scan(source.queue), 1, _ -> completedFuture(0L));
        var consumed = new ConsumedCopies(mark -> mark.names(destination.queue));

        assertThat(consumed.has(QueueScan.Entry.of(destination.queue, own), origin))
                .isCompletedWithValue(true);
        assertThat(consumed.has(QueueScan.Entry.of(destination.queue, other), origin))
                .isCompletedWithValue(false);
    }

    @Test
    void messages_without_a_unique_key_differ_by_their_bodies() {
        assertThat(id(source.store(MessageProperties.NONE, new byte[] {1})))
                .isNotEqualTo(id(destination.store(MessageProperties.NONE, new byte[] {2})));
    }

    @Test
    void a_decompressed_copy_without_a_valid_id_has_the_id_of_its_original() {
        var original = source.store(key("a"));
        var properties = copied(original, false);
        assertThat(id(destination.store(properties, new byte[9]))).isEqualTo(id(original));
        assertThat(id(destination.store(properties.with("MIRRORED_ID", "f".repeat(17)))))
                .isEqualTo(id(original));
    }

    @Test
    void a_copy_keeps_its_id_if_the_destination_gives_it_a_unique_key() {
        for (var original : List.of(source.store(), source.store(key("k".repeat(32_700))))) {
            var properties = copied(original, true);
            assertThat(properties.contains(PropertyNames.UNIQUE_KEY)).isFalse();
            assertThat(id(destination.store(properties.plus(key("added"))))).isEqualTo(id(original));
        }
    }
}
