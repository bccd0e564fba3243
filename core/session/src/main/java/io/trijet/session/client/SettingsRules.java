// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import io.trijet.cluster.config.DelayLimits;
import io.trijet.grpc.wire.CustomizedBackoff;
import io.trijet.grpc.wire.ExponentialBackoff;
import io.trijet.grpc.wire.Metric;
import io.trijet.grpc.wire.RetryPolicy;
import io.trijet.grpc.wire.Settings;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.name.Language;
import io.trijet.session.call.Times;
import io.trijet.shard.timer.DelayRules;
import java.util.function.Supplier;

/// Decides the retry, size and polling settings that are sent to clients (RocketMQ: `GrpcClientSettingsManager`). Pure.
public record SettingsRules(int maxBodyBytes, Supplier<DelayLimits> delays) {
    private static final int PRODUCER_ATTEMPTS = 3;
    private static final long SHORTEST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 1000;
    private static final float PAUSE_GROWTH = 2;
    private static final int BATCH = 32;
    /// The long-polling timeout for consumers. A push consumer waits for its outstanding polls when it closes, and
    /// RocketMQ's 20 s would use up most of a service's shutdown grace period.
    private static final long POLL_MILLIS = 5000;

    Settings producer(Settings wanted) {
        var settings = wanted.toBuilder()
                .setBackoffPolicy(RetryPolicy.newBuilder()
                        .setMaxAttempts(PRODUCER_ATTEMPTS)
                        .setExponentialBackoff(ExponentialBackoff.newBuilder()
                                .setInitial(Times.duration(SHORTEST_PAUSE_MILLIS))
                                .setMax(Times.duration(LONGEST_PAUSE_MILLIS))
                                .setMultiplier(PAUSE_GROWTH)))
                .setMetric(Metric.getDefaultInstance());
        settings.getPublishingBuilder().setMaxBodySize(maxBodyBytes).setValidateMessageType(true);
        return settings.build();
    }

    Settings consumer(Settings wanted, GroupConfig group, Language language) {
        var pauses = CustomizedBackoff.newBuilder();
        for (long millis : DelayRules.retryMillis(group, delays.get())) pauses.addNext(Times.duration(millis));
        var settings = wanted.toBuilder()
                .setBackoffPolicy(RetryPolicy.newBuilder()
                        .setMaxAttempts(Math.clamp(group.maxRetries() + 1L, 1, Integer.MAX_VALUE))
                        .setCustomizedBackoff(pauses))
                .setMetric(Metric.getDefaultInstance());
        settings.getSubscriptionBuilder()
                .setFifo(group.orderly())
                .setReceiveBatchSize(batchSize(group, language))
                .setLongPollingTimeout(Times.duration(POLL_MILLIS));
        return settings.build();
    }

    /// Returns how many messages a push consumer receives at a time. The Go client continues with its batch while
    /// a failed message waits for its retry, so it keeps the order only with single messages.
    private static int batchSize(GroupConfig group, Language language) {
        return group.orderly() && language == Language.GO ? 1 : BATCH;
    }
}
