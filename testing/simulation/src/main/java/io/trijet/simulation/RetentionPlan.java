// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.Allowance;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// Retention settings of a seed's nodes.
///
/// In a third of the seeds nothing is deleted, so that every acknowledged message can be checked. In the others
/// retention deletes within seconds, by size, by age or by both, and keeps little for a member that is down, which then
/// needs a snapshot. In half of these the clients' topic has a longer retention: then every message that is not read
/// from the log itself can be checked. In some of those the topic also has a size limit.
///
/// `topicKibibytes` of the clients' topic are kept regardless of the log's retention; 0 if the topic has no longer
/// retention.
record RetentionPlan(Retention.Limits limits, long forReplicasBytes, boolean isShort, long topicKibibytes) {
    static final long ALL = Long.MAX_VALUE >> 10;
    static final RetentionPlan EVERYTHING = new RetentionPlan(Retention.Limits.DEFAULT, 16L << 30, false, 0);

    /// The smallest size limit of the topic. Most runs write more than this.
    private static final long MIN_KIBIBYTES = 32;

    private static final long MIN_AGE_MILLIS = 500;
    private static final int MAX_SEGMENTS = 3;
    private static final int MAX_SEGMENTS_FOR_REPLICAS = 2;

    static RetentionPlan draw(RandomGenerator chance, boolean isShort, long segmentBytes) {
        boolean isBySize = chance.nextInt(3) > 0;
        boolean isByAge = chance.nextInt(3) == 0 || !isBySize;
        long bytes = segmentBytes * (1 + chance.nextInt(MAX_SEGMENTS));
        var age = Duration.ofMillis(MIN_AGE_MILLIS + chance.nextInt(4_000));
        long forReplicas = segmentBytes * chance.nextInt(1 + MAX_SEGMENTS_FOR_REPLICAS);
        boolean isTopicKept = chance.nextBoolean();
        boolean isTopicSized = chance.nextInt(3) > 0;
        long kibibytes = isTopicSized ? MIN_KIBIBYTES << chance.nextInt(2) : ALL;
        if (!isShort) return EVERYTHING;
        return byLimits(
                        isByAge ? age : Retention.Limits.DEFAULT.keep(),
                        isBySize ? bytes : Retention.Limits.DEFAULT.maxBytes(),
                        forReplicas)
                .keepingTopic(isTopicKept ? kibibytes : 0);
    }

    RetentionPlan keepingTopic(long kibibytes) {
        return new RetentionPlan(limits, forReplicasBytes, isShort, kibibytes);
    }

    boolean isTopicKept() {
        return topicKibibytes > 0;
    }

    /// Returns true if the clients' topic has its own retention with a size limit.
    boolean isTopicSized() {
        return isTopicKept() && topicKibibytes < ALL;
    }

    /// Returns the attributes of the clients' topics. A kept topic is retained for ten years, which exceeds any
    /// clock error.
    String topicAttributes() {
        return topicAttributes(1);
    }

    /// Returns the topic attributes with the size limit multiplied by `factor`, and the retention shortened by
    /// `factor - 1` years.
    String topicAttributes(int factor) {
        var size = isTopicSized() ? ",+reserve.size=" + topicKibibytes * factor + "KiB" : "";
        return isTopicKept() ? "+reserve.time=" + (87_600 - 8_760 * (factor - 1)) + size : "";
    }

    static RetentionPlan byLimits(Duration keep, long maxBytes, long forReplicasBytes) {
        var usual = Retention.Limits.DEFAULT;
        return new RetentionPlan(
                new Retention.Limits(keep, maxBytes, usual.earlyPercent(), usual.rejectPercent()),
                forReplicasBytes,
                true,
                0);
    }

    /// Returns a random variation of the limits, in which each active limit is up to four times smaller or larger.
    Retention.Limits varied(RandomGenerator chance, long segmentBytes) {
        long millis = Math.max(MIN_AGE_MILLIS, (limits.keep().toMillis() << chance.nextInt(5)) / 4);
        boolean isBySize = limits.maxBytes() != Retention.Limits.DEFAULT.maxBytes();
        long bytes = Math.max(segmentBytes, (limits.maxBytes() / 4) << chance.nextInt(5));
        return new Retention.Limits(
                isByAge(limits) ? Duration.ofMillis(millis) : limits.keep(),
                isBySize ? bytes : limits.maxBytes(),
                limits.earlyPercent(),
                limits.rejectPercent());
    }

    static boolean isByAge(Retention.Limits limits) {
        return limits.keep().compareTo(Retention.Limits.DEFAULT.keep()) < 0;
    }

    static boolean areClocksMoved(RunPlan plan) {
        return plan.faults().contains(Fault.CLOCK_JUMP) || plan.faults().contains(Fault.WRONG_CLOCK);
    }

    /// Returns the minimum age at which the checks allow deletion. It tolerates a clock error of up to a second in
    /// runs with clock faults.
    static long minDeletableAge(RunPlan plan, long keepNanos) {
        return Math.max(0, keepNanos - (areClocksMoved(plan) ? RunPlan.SECOND : 0));
    }

    /// Returns what the checks allow retention to delete under this plan. Other programs' files that fill a
    /// disk allow nothing extra; a log that fills it may be deleted at any age.
    Allowance allowance(RunPlan plan) {
        return new Allowance(
                plan.segmentBytes(),
                limits.maxBytes(),
                plan.faults().contains(Fault.SMALL_DISKS)
                        ? 0
                        : minDeletableAge(plan, limits.keep().toNanos()),
                isTopicKept() ? topicKibibytes << 10 : 0);
    }
}
