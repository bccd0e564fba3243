// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.body.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedCatalogTest {
    private final SharedCatalog catalog = new SharedCatalog();
    private final List<Integer> reported = new ArrayList<>();

    SharedCatalogTest() {
        catalog.listen(() -> reported.add(catalog.published().topicCount()));
    }

    private static Catalog with(String... topics) {
        var catalog = Catalog.EMPTY;
        for (var topic : topics) catalog = catalog.withTopics(List.of(TopicConfig.of(topic, 1, 6)));
        return catalog;
    }

    @Test
    void listeners_are_notified_once_for_each_catalog_change() {
        catalog.publish(with("A"), 100, false);
        catalog.publish(with("A"), 120, false);
        assertThat(catalog.isKnown()).isFalse();
        catalog.publish(with("A", "B"), 140, true);
        catalog.publish(with("A", "B"), 160, true);

        assertThat(catalog.isKnown()).isTrue();
        assertThat(reported).containsExactly(1, 2, 2);
    }

    @Test
    void listeners_are_notified_of_an_empty_catalog() {
        catalog.publish(Catalog.EMPTY, 100, true);

        assertThat(reported).containsExactly(0);
    }

    @Test
    void an_older_catalog_is_published_only_after_a_truncation() {
        catalog.publish(with("A"), 100, true);

        catalog.publish(Catalog.EMPTY, 50, false);
        assertThat(catalog.published().topicCount()).isEqualTo(1);

        catalog.truncated(40);
        catalog.publish(Catalog.EMPTY, 50, true);
        assertThat(catalog.published().topicCount()).isZero();
    }

    @Test
    void a_different_catalog_at_the_same_position_is_published_after_a_truncation() {
        catalog.publish(with("A"), 100, true);
        catalog.truncated(0);

        catalog.publish(with("B"), 100, true);

        assertThat(catalog.published().topic("B")).isNotNull();
    }
}
