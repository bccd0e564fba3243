// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.protocol.RequestCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A mirror reports what became unreadable while it was down.
final class MirrorRestartTest {
    private final SkippingTimer timer = new SkippingTimer();
    private final OneQueueSite source = new OneQueueSite("orders");
    private final OneQueueSite destination = new OneQueueSite("orders");
    private final List<String> notes = new ArrayList<>();
    private final MirrorParts parts = new MirrorParts(
            "mirror", queues(source), queues(destination), timer, new MirrorNotes(notes::add), Tuning.STANDARD);
    private final QueueCopier.Shared shared = new QueueCopier.Shared(
            parts,
            new ConcurrencyLimiter(1),
            new Throttle(0, timer),
            new BookmarkStore(parts.source().calls(), "mirror"));
    private final List<QueueCopier> copiers = new ArrayList<>();
    private final TopicPairing pairing =
            new TopicPairing(shared, NamePattern.of("orders*"), Optional.empty(), copiers::add);

    private SiteQueues queues(OneQueueSite site) {
        return new SiteQueues(
                new SiteCalls(site.connect()), "reader", new SharedPages(Tuning.STANDARD), timer, Tuning.STANDARD);
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "0, 3", "1, 2", "3, 0"})
    void expired_messages_are_counted_although_no_copy_is_left(int committed, int goneCount) {
        for (int i = 0; i < 4; i++) source.store();
        for (int i = 0; i < committed; i++) destination.storeCopy(source.messages.get(i));
        source.committed = committed;
        source.minOffset = 3;
        destination.minOffset = destination.messages.size();
        destination.delayNext(RequestCode.SEND_MESSAGE_V2);
        pairing.discover().join();

        assertThat(copiers.getFirst().run()).isNotDone();

        var status = copiers.getFirst().status().join();
        assertThat(status.waiting()).isOne();
        assertThat(status.gone()).isEqualTo(goneCount);
    }

    @Test
    void a_mirrored_broker_name_that_the_source_does_not_list_is_reported_once() {
        destination.pairs.put("orders/mirror", "broker-a>broker-a:0;broker-b>broker-a:0");
        destination.pairs.put("orders-eu/mirror", "broker-c>broker-a:0");
        destination.pairs.put("orders/other", "broker-d>broker-a:0");
        destination.pairs.put("audit/mirror", "broker-e>broker-a:0");

        for (int i = 0; i < 2; i++) pairing.discover().join();

        assertThat(notes)
                .satisfiesExactlyInAnyOrder(
                        note -> assertThat(note).contains("does not list broker-b"),
                        note -> assertThat(note).contains("does not list broker-c"));
    }
}
