// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.harness.evidence.SentMessage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The median latency of acknowledged sends to some shards: before a fault, and from 10 s after it. Pure.
///
/// A value is -1 if there was no such send.
record Latencies(double beforeMillis, double afterMillis) {
    static final Duration AFTER = Duration.ofSeconds(10);

    /// The length of the period before the fault in which the baseline latency is measured. It is short, to exclude
    /// a client's slow first sends.
    private static final Duration BEFORE = Duration.ofSeconds(2);

    static Latencies of(List<SentMessage> sent, Collection<String> brokers, long faultNanos) {
        var struck = sent.stream()
                .filter(one -> one.place()
                        .filter(at -> brokers.contains(at.queue().broker()))
                        .isPresent())
                .toList();
        return new Latencies(
                median(struck.stream()
                        .filter(one ->
                                one.endedNanos() - faultNanos < 0 && faultNanos - one.beganNanos() < BEFORE.toNanos())),
                median(struck.stream().filter(one -> one.beganNanos() - faultNanos >= AFTER.toNanos())));
    }

    private static double median(Stream<SentMessage> sends) {
        var nanos = sends.mapToLong(one -> one.endedNanos() - one.beganNanos())
                .sorted()
                .toArray();
        return nanos.length == 0 ? -1 : Math.round(nanos[nanos.length / 2] / 1e5) / 10.0;
    }

    @Override
    public String toString() {
        return "latency " + beforeMillis + " ms before, " + afterMillis + " ms from " + AFTER.toSeconds() + " s after";
    }
}
