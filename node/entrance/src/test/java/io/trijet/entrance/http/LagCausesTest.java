// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ConsolePages;
import io.trijet.api.answer.ConsolePages.ClientSubscription;
import io.trijet.api.answer.ConsolePages.ConnectedClient;
import io.trijet.api.answer.ConsolePages.ConsumedQueue;
import io.trijet.api.answer.ConsolePages.LagCause;
import io.trijet.entrance.history.BacklogCounter;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.NodeActivity;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LagCausesTest {
    private static final long STUCK = BacklogCounter.STUCK_AFTER.toMillis();

    private boolean isPaused;
    private Optional<ConsolePages.FailingGroup> failing = Optional.empty();
    private boolean isOrdered;
    private boolean broadcasts;
    private Map<MessageQueue, QueueOwners.ExpiringLock> expiring = Map.of();
    private boolean isLate = true;
    private List<ConnectedClient> clients = List.of(client("a", "*"), client("b", "*"));
    private List<NodeActivity.Throttled> throttled = List.of();
    private Optional<LagCauses.Rates> rates = Optional.of(new LagCauses.Rates(10, 4));

    private static ConnectedClient client(String id, String tags) {
        return new ConnectedClient(
                id, "10.0.0.1:1", "JAVA", 513, Optional.empty(), List.of(new ClientSubscription("T", tags)));
    }

    private static ConsumedQueue pulled(long lag, String owner, boolean isLocked, long standsMillis) {
        return new ConsumedQueue(
                "T",
                "broker-a",
                0,
                7,
                7 + lag,
                lag,
                0,
                0,
                Optional.empty(),
                Optional.of(owner).filter(id -> !id.isEmpty()),
                isLocked,
                standsMillis,
                false,
                Optional.of("ID"));
    }

    private static ConsumedQueue popped(long retried, long standsMillis) {
        return new ConsumedQueue(
                "T",
                "broker-a",
                0,
                7,
                17,
                10,
                1,
                retried,
                Optional.empty(),
                Optional.empty(),
                false,
                standsMillis,
                standsMillis > 0,
                Optional.of("ID"));
    }

    private List<LagCause> causes(ConsumedQueue... queues) {
        return LagCauses.of(new LagCauses.Facts(
                isPaused,
                isOrdered,
                broadcasts,
                clients,
                List.of(queues),
                expiring,
                throttled,
                isLate,
                rates,
                Optional.empty(),
                failing));
    }

    private List<String> kinds(ConsumedQueue... queues) {
        return causes(queues).stream().map(LagCause::kind).toList();
    }

    @Test
    void a_group_that_keeps_up_has_no_lag_cause() {
        isLate = false;
        assertThat(kinds(pulled(0, "a", false, 0), pulled(50, "b", true, STUCK - 1)))
                .isEmpty();
        clients = List.of();
        assertThat(kinds(pulled(0, "", false, 0))).isEmpty();
    }

    @Test
    void only_the_client_whose_queue_is_stuck_is_named() {
        assertThat(causes(pulled(50, "a", false, STUCK - 1), pulled(50, "b", false, STUCK)))
                .containsExactly(new LagCause(
                        "client-stuck",
                        "Client b is stuck: for 30 s it has not finished a message in queue T/broker-a/0 at offset 7.",
                        Optional.of("ID")));
        assertThat(kinds(pulled(50, "", false, STUCK))).containsExactly("not-read");
    }

    @Test
    void an_ordered_queue_is_reported_as_blocked_by_its_first_message() {
        assertThat(causes(pulled(50, "a", true, STUCK)))
                .singleElement()
                .satisfies(cause -> assertThat(cause.text()).contains("in order", "offset 7", "49 more"));
        assertThat(kinds(popped(1, 0))).containsExactly("retries");
        isOrdered = true;
        assertThat(kinds(popped(1, 0))).containsExactly("ordered-queue-blocked");
        assertThat(kinds(popped(0, STUCK))).containsExactly("ordered-queue-blocked");
    }

    @Test
    void a_lock_that_is_waiting_to_expire_is_the_only_cause_of_its_queue() {
        var queue = new MessageQueue("T", "broker-a", 0);
        expiring = Map.of(queue, new QueueOwners.ExpiringLock("dead", false, 4200));
        assertThat(causes(pulled(50, "", false, STUCK)))
                .containsExactly(new LagCause(
                        "lock-expiring",
                        "Client dead is not connected, but still has its lock on queue T/broker-a/0."
                                + " Another consumer can take over in 5 s."));
        assertThat(kinds(pulled(0, "", false, 0))).isEmpty();

        expiring = Map.of(queue, new QueueOwners.ExpiringLock("a", true, 4200));
        assertThat(causes(pulled(50, "a", true, STUCK)))
                .singleElement()
                .satisfies(cause -> assertThat(cause.text()).startsWith("Client a has stopped renewing its lock"));
    }

    @Test
    void subscriptions_that_differ_are_reported_also_without_lag() {
        clients = List.of(client("a", "paid"), client("b", "sent"));
        assertThat(causes(pulled(0, "a", false, 0)))
                .singleElement()
                .satisfies(cause ->
                        assertThat(cause.text()).contains("a subscribes to T (paid), but b subscribes to T (sent)"));
    }

    @Test
    void a_client_that_waits_for_a_quota_is_not_called_stuck() {
        throttled = Collections.nCopies(2, new NodeActivity.Throttled("user:ann", "out", "5/s", List.of("g")));
        assertThat(kinds(pulled(50, "a", false, STUCK))).containsExactly("quota");
        assertThat(kinds(pulled(0, "a", false, 0))).isEmpty();
    }

    @Test
    void without_another_cause_the_rates_decide_between_too_slow_and_catching_up() {
        assertThat(kinds(pulled(50, "a", false, 0))).containsExactly("too-slow");
        rates = Optional.of(new LagCauses.Rates(10, 40));
        assertThat(kinds(pulled(50, "a", false, 0))).containsExactly("catching-up");
        rates = Optional.empty();
        assertThat(kinds(pulled(50, "a", false, 0))).isEmpty();
    }

    @Test
    void a_missing_consumer_or_a_pause_is_reported_as_the_only_cause() {
        clients = List.of();
        assertThat(kinds(pulled(50, "", false, STUCK))).containsExactly("no-consumer");
        isPaused = true;
        assertThat(kinds(pulled(50, "", false, STUCK))).containsExactly("paused");
    }

    @Test
    void a_pop_consumer_that_holds_a_message_is_called_hung_and_not_slow() {
        assertThat(causes(popped(0, STUCK))).singleElement().satisfies(cause -> {
            assertThat(cause.text()).startsWith("A client hangs");
            assertThat(cause.messageId()).contains("ID");
        });
    }

    @Test
    void a_group_that_only_fails_has_a_cause_without_lag() {
        failing = Optional.of(new ConsolePages.FailingGroup("g", 5, 5));
        assertThat(kinds(pulled(0, "a", false, 0))).containsExactly("failing");
    }

    @Test
    void a_shared_client_id_and_differing_filters_are_named_even_without_lag() {
        isLate = false;
        clients = List.of(client("a", "x"), client("a", "x || y"), client("b", "x"));

        assertThat(kinds(pulled(0, "a", false, 0))).containsExactly("client-id-shared", "subscriptions-differ");
        assertThat(causes().getFirst().text()).startsWith("2 consumers use the client id a,");
    }

    @Test
    void broadcasting_consumers_may_share_a_client_id() {
        broadcasts = true;
        clients = List.of(client("a", "*"), client("a", "*"));

        assertThat(kinds()).isEmpty();
    }
}
