// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The results of one step. An empty figure is unknown or does not apply.
///
/// `usefulPerSecond`: sends acknowledged within the timeout, or stored one-way sends. `exits`: the nodes that have
/// exited, each with its last output. `elections`: new terms. `recovery`: only after an open loop.
record OverloadStep(
        String name,
        Offer offer,
        SendTotals sends,
        Optional<Double> usefulPerSecond,
        Optional<Double> ofPeak,
        Usage usage,
        List<String> exits,
        Optional<Long> elections,
        Polite polite,
        Optional<Health> health,
        Optional<Recovery> recovery) {
    private static final double MIN_FRACTION_OF_PEAK = 0.8;
    private static final double MAX_RECOVERY_SECONDS = 5;

    /// The store rate and CPU usage while the load ran. Percentages are of one core.
    record Usage(
            Optional<Double> storedPerSecond,
            Optional<Double> nodesPercent,
            Optional<Double> loadPercent,
            long loadCollectionMillis) {}

    /// The results of the low-rate `PoliteProducer` and its consumer. Latencies cover the sends that started under
    /// load.
    record Polite(
            int sends,
            Map<String, Long> failures,
            Optional<Double> p50Millis,
            Optional<Double> p99Millis,
            Optional<Double> maxMillis,
            Optional<Long> lost,
            int consumed,
            Optional<Double> slowestDeliveryMillis) {}

    record Health(long checks, Map<String, Long> failures) {}

    /// The time that latency took to return to `normalMillis` after the load; `seconds` is empty if that did not
    /// happen within `WAIT`.
    record Recovery(double normalMillis, Optional<Double> seconds) {
        static final Duration WAIT = Duration.ofSeconds(20);
    }

    /// Whether a goal for behaviour under overload was met.
    enum Aim {
        MET,
        MISSED,
        UNKNOWN;

        static Aim of(boolean isMet) {
            return isMet ? MET : MISSED;
        }

        static <T> Aim of(Optional<T> figure, Predicate<T> isMet) {
            return figure.map(known -> of(isMet.test(known))).orElse(UNKNOWN);
        }
    }

    /// Returns the number of acknowledged messages lost from the benchmark's two topics. Returns empty if no loss
    /// was found but a topic could not be read.
    @JsonProperty
    Optional<Long> lost() {
        var known = Stream.of(sends.storage().map(SendTotals.Storage::lost), polite.lost)
                .flatMap(Optional::stream)
                .mapToLong(count -> count)
                .summaryStatistics();
        return known.getCount() == 2 || known.getSum() > 0 ? Optional.of(known.getSum()) : Optional.empty();
    }

    /// Returns true if no node exited and every acknowledged message was found.
    boolean survived() {
        return exits.isEmpty() && lost().equals(Optional.of(0L));
    }

    /// Returns the goals that apply to this load step, and whether each was met.
    @JsonProperty
    Map<String, Aim> aims() {
        var aims = new LinkedHashMap<String, Aim>();
        aims.put("no node exits", Aim.of(exits.isEmpty()));
        aims.put("no election", Aim.of(elections, count -> count == 0));
        aims.put("nothing is lost", Aim.of(lost(), count -> count == 0));
        aims.put("no polite send fails", Aim.of(polite.failures.isEmpty()));
        aims.put("no health check fails", Aim.of(health, checked -> checked.failures.isEmpty()));
        if (offer.isClosedLoop())
            aims.put("no send fails", Aim.of(sends.busy() + sends.timedOut() + sends.failed() == 0));
        else {
            aims.put("0.8 of the peak", Aim.of(ofPeak, ratio -> ratio >= MIN_FRACTION_OF_PEAK));
            aims.put(
                    "normal within 5 s",
                    Aim.of(
                            recovery,
                            back -> back.seconds
                                    .filter(seconds -> seconds <= MAX_RECOVERY_SECONDS)
                                    .isPresent()));
        }
        return aims;
    }
}
