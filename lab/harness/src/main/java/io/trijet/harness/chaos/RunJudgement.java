// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.FaultSpan;
import io.trijet.harness.chaos.ChaosResult.Rejection;
import io.trijet.harness.chaos.ChaosResult.Sends;
import io.trijet.harness.chaos.ChaosResult.Verdict;
import io.trijet.harness.chaos.judge.Findings;
import io.trijet.harness.chaos.judge.Findings.Guarantee;
import io.trijet.harness.chaos.judge.HistoryChecker;
import io.trijet.harness.chaos.judge.HistoryChecker.History;
import io.trijet.harness.chaos.scenario.Scenario;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.fault.FaultScene;
import io.trijet.harness.trial.RunLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Derives the result of a run from what was recorded.
final class RunJudgement {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final int MAX_REJECTIONS = 20;

    private RunJudgement() {}

    /// The harness's own actions during a run: its event log and the faults that it injected. `noTopicCreated` is
    /// true if the run tried to create topics and never succeeded.
    record RunCourse(RunLog runLog, List<FaultSpan> faults, FaultScene stage, boolean noTopicCreated) {
        boolean isVoid(boolean mayMiss) {
            if (mayMiss) return faults.stream().noneMatch(FaultSpan::bit);
            return noTopicCreated || !faults.stream().allMatch(FaultSpan::bit);
        }
    }

    static ChaosResult of(Scenario scenario, ClusterMode mode, History history, RunCourse course) {
        var findings = HistoryChecker.of(history);
        var promise = Guarantee.of(mode, course.stage().isMasterReplaced(), history.wasLeaderAlone());
        boolean isBroken =
                !promise.isKept(findings) || !course.stage().violations().isEmpty();
        var verdict = isBroken ? Verdict.BROKEN : course.isVoid(scenario.mayMiss()) ? Verdict.VOID : Verdict.PASSED;
        var why = verdict == Verdict.PASSED ? "" : why(findings, promise, course);
        var places = new HashSet<>(history.deliveries().stream()
                .map(given -> given.group() + given.place())
                .toList());
        var sent = history.sent();
        return new ChaosResult(
                scenario.name(),
                mode.word(),
                verdict,
                why,
                promise.text(),
                course.runLog().seconds(System.nanoTime()),
                new Sends(count(sent, "acknowledged"), count(sent, "failed"), count(sent, "unknown")),
                ChaosResult.Deferred.of(history.orders()),
                rejections(sent),
                ChaosResult.counts(findings),
                ChaosResult.examples(findings),
                HistoryChecker.duplicateCount(history),
                history.deliveries().size(),
                history.deliveries().size() - places.size(),
                history.isIdentical(),
                OutageTimes.longestMillis(sent),
                OutageTimes.longestOfAnyShard(sent),
                OutageTimes.longestOfConsumers(history),
                course.faults(),
                course.runLog().events(),
                perSecond(sent, course.runLog()));
    }

    private static String why(Findings findings, Guarantee promise, RunCourse course) {
        var why = new ArrayList<String>();
        findings.counts().forEach((check, count) -> {
            if (!promise.allowed().contains(check)) why.add(count + " " + check.meaning());
        });
        why.addAll(course.stage().violations());
        for (var fault : course.faults()) if (!fault.bit()) why.add(fault.what() + " had no effect");
        if (course.noTopicCreated()) why.add("no topic was created");
        return String.join("; ", why);
    }

    private static long count(List<SentMessage> sent, String outcome) {
        return sent.stream().filter(one -> outcome(one).equals(outcome)).count();
    }

    /// Returns the label for a send's outcome. A message that was stored but not committed may or may not survive,
    /// so it counts as unknown.
    private static String outcome(SentMessage sent) {
        return switch (sent.outcome()) {
            case ACKNOWLEDGED -> "acknowledged";
            case FAILED -> "failed";
            case STORED_NOT_SAFE, UNKNOWN -> "unknown";
        };
    }

    /// Groups the unacknowledged sends by error message, most frequent first.
    static List<Rejection> rejections(List<SentMessage> sent) {
        var counts = new TreeMap<String, Long>();
        for (var one : sent) {
            if (one.isAcknowledged()) continue;
            counts.merge(outcome(one) + ": " + NUMBER.matcher(one.why()).replaceAll("#"), 1L, Long::sum);
        }
        return counts.entrySet().stream()
                .map(entry -> new Rejection(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingLong(Rejection::count).reversed())
                .limit(MAX_REJECTIONS)
                .toList();
    }

    private static List<ChaosResult.Course> perSecond(List<SentMessage> sent, RunLog runLog) {
        var counts = new TreeMap<Integer, Long>();
        for (var one : sent)
            if (one.isAcknowledged()) counts.merge((int) runLog.seconds(one.endedNanos()), 1L, Long::sum);
        var course = new ArrayList<ChaosResult.Course>();
        int last = counts.isEmpty() ? -1 : counts.lastKey();
        for (int second = 0; second <= last; second++)
            course.add(new ChaosResult.Course(second, counts.getOrDefault(second, 0L)));
        return course;
    }
}
