// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.promise.PromiseBreach.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The judgement of a finished run: the longest delays, the excuses that were used, and the violations. Its JSON is
/// part of the output of `chaos --day` and `failover`. Times are seconds since the first period began. Pure.
public record PromiseVerdict(
        long acknowledged,
        long listenerCalls,
        long duplicates,
        long failedSends,
        List<EventDelays> events,
        List<ExcusedWaits> excused,
        List<Violations> violations) {
    /// Shorter waits need no excuse, and are not listed as excused.
    private static final long NOTABLE_MICROS = 1_000_000;

    /// One event. `longestDelayMillis` has, by client, the longest part of a wait that no excuse covers.
    public record EventDelays(String event, double atSeconds, long limitMillis, Map<String, Long> longestDelayMillis) {}

    /// The waits of one kind of client that a `ClientWait` excused. `longestMillis` includes the excused part.
    public record ExcusedWaits(String excuse, String reason, String client, long messages, long longestMillis) {}

    /// The violations of one rule by one producer, reader or node during one event, with the worst or first example.
    public record Violations(String rule, String event, String who, long count, double atSeconds, String example) {
        /// Returns whether the messages arrived as they should, but late.
        public boolean concernsDelay() {
            return rule.equals(Kind.LATE.toString());
        }
    }

    /// Judges a run after the applications have had time to receive everything. `others` are the violations that the
    /// ledger does not show.
    public static PromiseVerdict of(
            ClientLedger ledger, RunTimeline timeline, long nowMicros, List<PromiseBreach> others) {
        var judge = new DelayJudge(ledger, timeline);
        var waits = judge.judge(nowMicros, MessageWait::isOver);
        var breaches = new ArrayList<PromiseBreach>();
        for (var wait : judge.open(nowMicros)) breaches.add(unfinished(wait));
        for (var message : ledger.messages()) if (message.isUndecided()) breaches.add(unchecked(message));
        breaches.addAll(new ArrivalJudge(ledger).breaches());
        breaches.addAll(others);
        var calls = ledger.readers().stream()
                .flatMap(reader -> reader.receivedIds().stream().map(reader::calls))
                .toList();
        return new PromiseVerdict(
                ledger.messages().stream()
                        .filter(message -> message.ack().isPresent())
                        .count(),
                calls.stream().mapToLong(List::size).sum(),
                calls.stream()
                        .mapToLong(all -> Math.max(
                                0,
                                all.stream().filter(LedgerEntry.Call::succeeded).count() - 1))
                        .sum(),
                ledger.sendErrors().size(),
                timeline.periods().stream()
                        .map(period -> delays(timeline, period, waits))
                        .toList(),
                excused(waits),
                grouped(timeline, waits, breaches));
    }

    private static PromiseBreach late(JudgedWait late) {
        var wait = late.waited();
        var beyond =
                late.excuse().map(excuse -> ", " + PromiseBreach.seconds(late.countedMicros()) + " beyond " + excuse);
        return new PromiseBreach(
                Kind.LATE,
                wait.who(),
                wait.fromMicros(),
                describe(wait) + beyond.orElse("") + "; the limit is " + PromiseBreach.seconds(late.limitMicros()));
    }

    private static PromiseBreach unfinished(MessageWait wait) {
        var kind = wait.stage() == MessageWait.Stage.SEND ? Kind.NEVER_ACKNOWLEDGED : Kind.NEVER_CONSUMED;
        return new PromiseBreach(kind, wait.who(), wait.fromMicros(), describe(wait) + " until the run ended");
    }

    private static PromiseBreach unchecked(LedgerMessage message) {
        var detail = "no node asked for the outcome of transaction " + message.id();
        return new PromiseBreach(Kind.NEVER_CHECKED, message.producer().name(), message.begunMicros(), detail);
    }

    private static String describe(MessageWait wait) {
        return "message " + wait.id() + " in " + wait.role().topic() + "/" + wait.queue() + " waited "
                + PromiseBreach.seconds(wait.micros()) + " for its "
                + wait.stage().name().toLowerCase(Locale.ROOT) + " from "
                + Instant.ofEpochMilli(wait.fromMicros() / 1_000);
    }

    private static EventDelays delays(RunTimeline timeline, RunTimeline.Period period, List<JudgedWait> waits) {
        var longest = new TreeMap<String, Long>();
        for (var wait : waits)
            if (wait.period().equals(period))
                longest.merge(wait.waited().role().client(), wait.countedMicros() / 1_000, Math::max);
        return new EventDelays(
                period.name(),
                seconds(timeline, period.fromMicros()),
                period.nature().limitMicros() / 1_000,
                longest);
    }

    private static List<ExcusedWaits> excused(List<JudgedWait> waits) {
        var sums = new TreeMap<String, ExcusedWaits>();
        for (var wait : waits) {
            if (wait.excuse().isEmpty() || wait.waited().micros() < NOTABLE_MICROS) continue;
            var excuse = wait.excuse().get();
            var client = wait.waited().role().client();
            sums.merge(
                    excuse + " " + client,
                    new ExcusedWaits(
                            excuse.toString(),
                            excuse.reason(),
                            client,
                            1,
                            wait.waited().micros() / 1_000),
                    (sum, one) -> new ExcusedWaits(
                            sum.excuse,
                            sum.reason,
                            client,
                            sum.messages + 1,
                            Math.max(sum.longestMillis, one.longestMillis)));
        }
        return List.copyOf(sums.values());
    }

    private static List<Violations> grouped(
            RunTimeline timeline, List<JudgedWait> waits, List<PromiseBreach> breaches) {
        var sums = new LinkedHashMap<List<Object>, Violations>();
        waits.stream()
                .filter(JudgedWait::isLate)
                .sorted(Comparator.comparingLong(JudgedWait::countedMicros).reversed())
                .forEach(wait -> add(sums, timeline, Optional.of(wait.period()), late(wait)));
        for (var breach : breaches) add(sums, timeline, timeline.periodOf(breach.micros(), breach.micros()), breach);
        return sums.values().stream()
                .sorted(Comparator.comparingDouble(Violations::atSeconds))
                .toList();
    }

    private static void add(
            Map<List<Object>, Violations> sums,
            RunTimeline timeline,
            Optional<RunTimeline.Period> period,
            PromiseBreach breach) {
        var event = period.map(RunTimeline.Period::name).orElse("start");
        sums.merge(
                List.of(breach.kind(), period, breach.who()),
                new Violations(
                        breach.kind().toString(),
                        event,
                        breach.who(),
                        1,
                        seconds(timeline, breach.micros()),
                        breach.detail()),
                (sum, _) -> new Violations(sum.rule, event, sum.who, sum.count + 1, sum.atSeconds, sum.example));
    }

    private static double seconds(RunTimeline timeline, long micros) {
        var periods = timeline.periods();
        return periods.isEmpty() ? 0 : Math.round((micros - periods.getFirst().fromMicros()) / 1e5) / 10.0;
    }
}
