// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PagedListTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final World world = new World(1);
    private final MemoryBudget budget = MemoryBudget.standard();
    private final Scope lane;
    private final PagedList<TopicConfig> pages;
    private BrokerState state = with(new BrokerState(), 0, 25);
    private int made;

    PagedListTest() {
        var machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        machine.start();
        lane = Scope.on(machine.lane("first"));
        pages = new PagedList<>(lane, machine.clock(), budget);
    }

    private static BrokerState with(BrokerState state, int from, int until) {
        var topics = IntStream.range(from, until)
                .mapToObj(number -> TopicConfig.of(String.format("T%03d", number), 4, 6))
                .toList();
        return state.after(new StateChange.TopicsPut(topics));
    }

    private PagedList.Page<TopicConfig> page(Object scope, int first) {
        return page(scope, first, OptionalInt.of(10));
    }

    private PagedList.Page<TopicConfig> page(Object scope, int first, OptionalInt size) {
        var result = new ArrayList<PagedList.Page<TopicConfig>>();
        lane.post(() -> result.add(pages.page(scope, state.catalog(), this::list, first, size)));
        world.runUntil(() -> !result.isEmpty(), SECOND);
        return result.getFirst();
    }

    private Collection<TopicConfig> list() {
        made++;
        return state.catalog().topics();
    }

    private static List<TopicConfig> part(BrokerState of, int from, int until) {
        return new ArrayList<>(of.catalog().topics()).subList(from, until);
    }

    @Test
    void the_list_is_made_once_for_all_pages() {
        assertThat(page("all", 0)).isEqualTo(new PagedList.Page<>(part(state, 0, 10), 25));
        assertThat(page("all", 10).entries()).isEqualTo(part(state, 10, 20));
        assertThat(page("all", 20).entries()).isEqualTo(part(state, 20, 25));
        assertThat(made).isEqualTo(1);
        assertThat(page("all", 0).entries()).isEqualTo(part(state, 0, 10));
        assertThat(made).isEqualTo(2);
    }

    @Test
    void a_list_is_charged_until_its_last_page_is_read_or_its_shard_closes() {
        page("all", 0);
        page("all", 10);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isEqualTo(25 * 8);
        page("all", 20);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();

        page("all", 0);
        lane.post(lane::close);
        world.runFor(SECOND);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void an_abandoned_list_is_dropped_and_built_again_for_a_late_page() {
        page("all", 0);
        world.runFor(9 * SECOND);
        page("all", 10);
        world.runFor(9 * SECOND);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isPositive();

        world.runFor(2 * SECOND);
        assertThat(budget.usedBytes(MemoryShare.REQUESTS)).isZero();
        assertThat(page("all", 20).entries()).isEqualTo(part(state, 20, 25));
        assertThat(made).isEqualTo(2);
    }

    @Test
    void the_list_is_rebuilt_after_a_change_or_for_another_broker_name() {
        page("all", 0);
        state = with(state, 25, 40);
        assertThat(page("all", 10)).isEqualTo(new PagedList.Page<>(part(state, 10, 20), 40));
        assertThat(made).isEqualTo(2);
        page("broker-a", 20);
        assertThat(made).isEqualTo(3);
    }

    @Test
    void out_of_range_page_requests_are_clamped() {
        assertThat(page("all", 99).entries()).isEmpty();
        assertThat(page("all", -5).entries()).hasSize(10);
        assertThat(page("all", 3, OptionalInt.empty()).entries()).isEqualTo(part(state, 3, 25));
        assertThat(page("all", 0, OptionalInt.of(-1)).entries()).isEmpty();
    }
}
