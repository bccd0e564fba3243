// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PagedListTest {
    private final PagedList<TopicConfig> pages = new PagedList<>();
    private BrokerState state = with(new BrokerState(), 0, 25);
    private int made;

    private static BrokerState with(BrokerState state, int from, int until) {
        var topics = IntStream.range(from, until)
                .mapToObj(number -> TopicConfig.of(String.format("T%03d", number), 4, 6))
                .toList();
        return state.after(new StateChange.TopicsPut(topics));
    }

    private PagedList.Page<TopicConfig> page(Object scope, int first) {
        return pages.page(scope, state.catalog(), this::list, first, OptionalInt.of(10));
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
    void a_page_after_a_change_or_of_another_broker_name_is_of_a_new_list() {
        page("all", 0);
        state = with(state, 25, 40);
        assertThat(page("all", 10)).isEqualTo(new PagedList.Page<>(part(state, 10, 20), 40));
        assertThat(made).isEqualTo(2);
        page("broker-a", 20);
        assertThat(made).isEqualTo(3);
    }

    @Test
    void whatever_is_asked_for_there_are_no_entries_beyond_the_last() {
        assertThat(page("all", 99).entries()).isEmpty();
        assertThat(page("all", -5).entries()).hasSize(10);
        assertThat(pages.page("all", state.catalog(), this::list, 3, OptionalInt.empty())
                        .entries())
                .isEqualTo(part(state, 3, 25));
        assertThat(pages.page("all", state.catalog(), this::list, 0, OptionalInt.of(-1))
                        .entries())
                .isEmpty();
    }
}
