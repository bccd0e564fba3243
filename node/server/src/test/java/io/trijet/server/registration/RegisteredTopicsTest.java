// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import static io.trijet.server.registration.RegisteredTopics.MAX_REPEATED_DELETIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RegisteredTopicsTest {
    @Test
    void every_deletion_is_registered_once_and_only_the_latest_are_repeated() {
        var topics = IntStream.rangeClosed(0, MAX_REPEATED_DELETIONS)
                .mapToObj(i -> TopicConfig.of("t" + i, 1, Permission.READ_WRITE))
                .toList();
        var deleted = new LinkedHashMap<String, TopicConfig>();
        RegisteredTopics.updateDeleted(deleted, topics, List.of());
        assertThat(deleted).hasSameSizeAs(topics);
        RegisteredTopics.updateDeleted(deleted, List.copyOf(deleted.values()), List.of());
        assertThat(deleted).hasSize(MAX_REPEATED_DELETIONS).doesNotContainKey("t0");
    }
}
