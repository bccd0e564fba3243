// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.index.TopicStarts;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TailStartsTest {
    private final TailStarts tail = new TailStarts();

    @Test
    void an_unread_tail_may_keep_any_topic() {
        tail.await();
        assertThat(tail.mayKeepMore(200, 100, Map.of())).isTrue();
        tail.scanned();
        assertThat(tail.mayKeepMore(200, 100, Map.of())).isFalse();
    }

    @Test
    void a_topic_counts_only_if_the_log_start_passes_it_in_the_tail() {
        var recreated = Map.of("audit", 150L);
        tail.logBegins(200);
        assertThat(tail.mayKeepMore(200, 100, recreated)).isTrue();
        assertThat(tail.mayKeepMore(201, 100, recreated)).isFalse();
        tail.clear();
        assertThat(tail.mayKeepMore(200, 100, recreated)).isFalse();
    }

    @Test
    void no_replica_waits_for_topics_that_are_kept_already_or_not_at_all() {
        tail.topicsBegin(Map.of("audit", 120L, "short", TopicStarts.OF_THE_LOG, "new", 200L));
        tail.logBegins(200);
        assertThat(tail.mayKeepMore(200, 100, Map.of("audit", 100L, "short", 150L)))
                .isFalse();
    }
}
