// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.AgingCluster.A;
import static io.trijet.broker.AgingCluster.B;
import static io.trijet.broker.AgingCluster.NEW;
import static io.trijet.broker.AgingCluster.offset;
import static io.trijet.broker.AgingCluster.popFields;
import static io.trijet.broker.AgingCluster.queue;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Where a consumer group starts in a queue of which retention has deleted messages, before and after starts are
/// stored.
@ParameterizedClass
@ValueSource(ints = {FeatureLevel.STARTS - 1, FeatureLevel.STARTS})
final class GroupStartsTest {
    private final int level;
    private AgingCluster aging;

    GroupStartsTest(int level) {
        this.level = level;
        aging = new AgingCluster(level, UnaryOperator.identity());
    }

    private void startBothGroups() {
        assertThat(aging.pop(A).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        aging.commit(A, 0, offset(aging.query(A, 0)));
    }

    @Test
    void a_group_starts_at_the_oldest_message_of_a_queue_that_was_added_while_it_was_away() {
        startBothGroups();
        aging.setQueues(A, 3);
        aging.overflow(A, 2);
        for (var node : aging.cluster.nodes) node.cutPower();
        aging.cluster.start();
        aging.cluster.pass(Duration.ofSeconds(5));
        assertThat(aging.firstPopped(A)).isEqualTo(aging.oldest(A, 2));
        assertThat(offset(aging.query(A, 2))).isEqualTo(aging.oldest(A, 2));
    }

    @Test
    void a_group_starts_at_the_oldest_message_of_a_broker_name_that_was_added_while_it_was_away() {
        startBothGroups();
        aging.addBrokerName();
        aging.overflow(NEW, 0);
        assertThat(offset(aging.query(NEW, 0))).isEqualTo(aging.oldest(NEW, 0));
        assertThat(aging.firstPopped(NEW)).isEqualTo(aging.oldest(NEW, 0));
    }

    @Test
    void a_group_whose_offsets_are_older_than_the_records_of_starts_skips_nothing() {
        aging.commit(A, 0, 0);
        aging.overflow(B, 0);
        assertThat(offset(aging.query(B, 0))).isEqualTo(aging.oldest(B, 0));
    }

    @Test
    void a_group_whose_offset_cannot_be_stored_skips_nothing() {
        aging = new AgingCluster(
                level, settings -> settings.with(settings.limits().with(Limit.MAX_CONSUMER_OFFSETS, 1)));
        aging.commit(A, 0, offset(aging.query(A, 0)));
        var progress = queue("pulls", 1).add("commitOffset", offset(aging.query(A, 1)));
        assertThat(aging.ask(A, RequestCode.UPDATE_CONSUMER_OFFSET, progress).code())
                .isEqualTo(ResponseCode.SYSTEM_BUSY);

        aging.overflow(A, 1);

        assertThat(offset(aging.query(A, 1))).isEqualTo(aging.oldest(A, 1));
        var strict = queue("pulls", 1).add("setZeroIfNotFound", false);
        assertThat(aging.ask(A, RequestCode.QUERY_CONSUMER_OFFSET, strict).code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void pops_wait_for_a_hung_broker_name_only_within_the_memory_budget() {
        aging.overflow(A, 0);
        assertThat(aging.cluster.node(0).leads(0) && aging.cluster.node(1).leads(1))
                .isTrue();
        aging.cluster.node(1).machine.pause();
        var memory = aging.cluster.node(0).machine.environment().memory();
        var producers = memory.open(MemoryHolder.HTTP_RESPONSES);
        producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        var large =
                popFields().add("bname", A).add("unknown", "x".repeat(60_000)).build();
        var consumer = new TestClient(aging.cluster, aging.cluster.node(0));

        var pops = Stream.generate(() -> consumer.send(RequestCode.POP_MESSAGE, large))
                .limit(100)
                .toList();
        aging.cluster.pass(Duration.ofMillis(100));

        assertThat(pops).filteredOn(pop -> !consumer.isAnswered(pop)).hasSizeBetween(1, 20);
        assertThat(consumer.answer(pops.getLast()).remark()).contains("memory budget for requests");
        aging.cluster.pass(Duration.ofSeconds(10));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
        assertThat(aging.pop(A).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_new_group_skips_the_history_of_all_queues_in_whatever_order_it_reaches_them() {
        aging.addBrokerName();
        aging.overflow(A, 0, 1);
        aging.overflow(NEW, 0);
        for (var broker : List.of(B, A, NEW))
            assertThat(aging.pop(broker).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);

        assertThat(aging.query(A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        aging.commit(A, 0, 20);
        assertThat(aging.query(A, 1).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(aging.query(NEW, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }
}
