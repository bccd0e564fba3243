// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.access.Resource;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import java.util.BitSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Requests that hang an event loop if the work for them is quadratic.
@Timeout(value = 15, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DecodingWorkTest {
    @Test
    void tag_hashes_may_share_the_slots_of_a_hash_table() {
        var hashes = joined(250_000, i -> Integer.toString(i % 1000 * 500_000 + i / 1000));

        var subscription = Subscription.fromJson(Json.read("{\"topic\":\"T\",\"codeSet\":[" + hashes + "]}"));

        assertThat(subscription.tagHashes()).hasSize(250_000);
        assertThat(subscription.matches(500_249)).isTrue();
        assertThat(subscription.matches(500_250)).isFalse();
    }

    @Test
    void settings_may_have_many_scopes() {
        var scopes = joined(120_000, i -> "\"user:" + i + "\":{}");

        assertThat(ScopedSettings.fromJson(Json.read("{\"scopes\":{" + scopes + "}}"))
                        .scopes())
                .hasSize(120_000);
    }

    @Test
    void acknowledged_topics_may_have_equal_hashes() {
        var entries = IntStream.range(1 << 15, 1 << 16)
                .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
                .map(topic -> new BatchAck.Entry("g", topic, 0, 0, 0, new BitSet()))
                .toList();
        var command = Command.of(RequestCode.BATCH_ACK_MESSAGE).orElseThrow();

        assertThat(command.needs(new Request.AcknowledgeBatch(new BatchAck("b", entries)), Resource.ofCluster("c")))
                .hasSize(entries.size() + 1);
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }
}
