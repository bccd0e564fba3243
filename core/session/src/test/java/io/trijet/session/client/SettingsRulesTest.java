// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.DelayLevels;
import io.trijet.cluster.config.DelayLimits;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.Subscription;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Language;
import io.trijet.session.call.Times;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Settings for version 5 clients, compared with those that they get from Apache RocketMQ 5.5.0.
final class SettingsRulesTest {
    private static final SettingsRules RULES = new SettingsRules(4 << 20, DelayLimits::defaults);

    private static GroupConfig group(String json) {
        return GroupConfig.fromJson(Json.read(MemorySegment.ofArray(json.getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void producer_settings_have_the_backoff_policy_and_the_maximum_body_size() {
        var topic = Resource.newBuilder().setName("T");
        var wanted = Settings.newBuilder()
                .setClientType(ClientType.PRODUCER)
                .setPublishing(Publishing.newBuilder().addTopics(topic))
                .build();
        var reported = RULES.producer(wanted);
        assertThat(reported.getClientType()).isEqualTo(ClientType.PRODUCER);
        assertThat(reported.getPublishing().getTopicsList()).containsExactly(topic.build());
        assertThat(reported.getPublishing().getMaxBodySize()).isEqualTo(4_194_304);
        assertThat(reported.getPublishing().getValidateMessageType()).isTrue();
        var backoff = reported.getBackoffPolicy();
        assertThat(backoff.getMaxAttempts()).isEqualTo(3);
        assertThat(backoff.getExponentialBackoff().getInitial()).isEqualTo(Times.duration(10));
        assertThat(backoff.getExponentialBackoff().getMax()).isEqualTo(Times.duration(1000));
        assertThat(backoff.getExponentialBackoff().getMultiplier()).isEqualTo(2);
    }

    @Test
    void consumer_settings_follow_the_group_config() {
        var wanted = Settings.newBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .setSubscription(Subscription.getDefaultInstance())
                .build();
        var usual = RULES.consumer(wanted, GroupConfig.named("g"), Language.JAVA);
        assertThat(usual.getBackoffPolicy().getMaxAttempts()).isEqualTo(17);
        assertThat(usual.getBackoffPolicy().getCustomizedBackoff().getNextList())
                .hasSize(18)
                .startsWith(Times.duration(1000), Times.duration(5000))
                .endsWith(Times.duration(7_200_000));
        assertThat(usual.getSubscription().getFifo()).isFalse();
        assertThat(usual.getSubscription().getReceiveBatchSize()).isEqualTo(32);
        assertThat(usual.getSubscription().getLongPollingTimeout()).isEqualTo(Times.duration(5000));

        var orderly = RULES.consumer(
                wanted,
                group("{\"groupName\":\"g\",\"consumeMessageOrderly\":true,\"retryMaxTimes\":3}"),
                Language.JAVA);
        assertThat(orderly.getSubscription().getFifo()).isTrue();
        assertThat(orderly.getBackoffPolicy().getMaxAttempts()).isEqualTo(4);
    }

    private static List<Long> delaysMillis(GroupConfig group, DelayLimits limits) {
        var settings = new SettingsRules(1, () -> limits).consumer(Settings.getDefaultInstance(), group, Language.JAVA);
        return settings.getBackoffPolicy().getCustomizedBackoff().getNextList().stream()
                .map(Times::millis)
                .toList();
    }

    @Test
    void retry_delays_come_from_the_group_policy_then_the_retry_delay_key_then_the_delay_levels() {
        var levels = new DelayLimits(DelayLevels.parse("2s 1m 2d"), Duration.ofDays(3), Optional.empty(), true);
        var fixed = new DelayLimits(levels.levels(), levels.maxDelay(), Optional.of(Duration.ofSeconds(3)), true);
        var own = group("""
   {"groupName":"g","groupRetryPolicy":{"type":"EXPONENTIAL","exponentialRetryPolicy":{"initial":100,"max":500,"multiplier":2}}}""");

        assertThat(delaysMillis(GroupConfig.named("g"), levels)).containsExactly(2_000L, 60_000L, 43_200_000L);
        assertThat(delaysMillis(GroupConfig.named("g"), fixed)).containsExactly(3_000L);
        assertThat(delaysMillis(own, fixed)).containsExactly(100L, 200L, 400L, 500L);
    }
}
