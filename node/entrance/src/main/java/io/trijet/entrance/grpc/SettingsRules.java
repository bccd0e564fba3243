// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.grpc.wire.CustomizedBackoff;
import io.trijet.grpc.wire.ExponentialBackoff;
import io.trijet.grpc.wire.Metric;
import io.trijet.grpc.wire.RetryPolicy;
import io.trijet.grpc.wire.Settings;
import io.trijet.protocol.body.GroupConfig;

/// Decides what clients are told about retries, sizes and polling (RocketMQ: `GrpcClientSettingsManager`). Pure.
record SettingsRules(int maxBodyBytes) {
    private static final int PRODUCER_ATTEMPTS = 3;
    private static final long SHORTEST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 1000;
    private static final float PAUSE_GROWTH = 2;
    private static final int BATCH = 32;
    /// A push consumer that is closed waits for its last polls: RocketMQ's 20 s would be close to what a service has to
    /// stop.
    private static final long POLL_MILLIS = 5000;
    /// When a failed message comes again, by attempt; the last one counts for all further attempts.
    private static final int[] RETRY_SECONDS = {
        1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200
    };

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

    Settings consumer(Settings wanted, GroupConfig group) {
        var pauses = CustomizedBackoff.newBuilder();
        for (int seconds : RETRY_SECONDS) pauses.addNext(Times.duration(seconds * 1000L));
        var settings = wanted.toBuilder()
                .setBackoffPolicy(RetryPolicy.newBuilder()
                        .setMaxAttempts(group.maxRetries() + 1)
                        .setCustomizedBackoff(pauses))
                .setMetric(Metric.getDefaultInstance());
        settings.getSubscriptionBuilder()
                .setFifo(group.orderly())
                .setReceiveBatchSize(BATCH)
                .setLongPollingTimeout(Times.duration(POLL_MILLIS));
        return settings.build();
    }
}
