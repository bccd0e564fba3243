// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.List;

/// The part of the log that the cluster was allowed to delete: whole segments, by the limits in effect in each period.
///
/// Times are the world's, whatever the nodes' clocks showed. The newest `keptBytes` bytes of messages are kept outside
/// the log regardless: 0 if none are, and `ALL` if all are.
public record Allowance(long segmentBytes, List<Period> periods, long keptBytes) {
    /// The `keptBytes` value at or above which all messages are kept. It is rounded down because the plan counts in
    /// KiB.
    private static final long ALL = Long.MAX_VALUE >> 10 << 10;

    /// A period with constant limits. A segment may be deleted if it starts more than `maxBytes` before the log's
    /// end, or has been full for longer than `keepNanos`.
    public record Period(long fromNanos, long untilNanos, long maxBytes, long keepNanos) {
        public Period until(long nanos) {
            return new Period(fromNanos, nanos, maxBytes, keepNanos);
        }
    }

    public Allowance {
        periods = List.copyOf(periods);
        if (segmentBytes <= 0) throw new IllegalArgumentException("segments of " + segmentBytes + " bytes");
    }

    /// Creates an allowance whose limits never change.
    public Allowance(long segmentBytes, long maxBytes, long keepNanos, long keptBytes) {
        this(segmentBytes, List.of(new Period(0, Long.MAX_VALUE, maxBytes, keepNanos)), keptBytes);
    }

    public Allowance with(List<Period> others) {
        return new Allowance(segmentBytes, others, keptBytes);
    }

    /// Returns an allowance under which nothing may be deleted.
    public static Allowance none(long segmentBytes) {
        return new Allowance(segmentBytes, Long.MAX_VALUE, Long.MAX_VALUE, 0);
    }

    /// Returns true if no message of the topic may be deleted, regardless of the log's retention.
    boolean isTopicWhole() {
        return keptBytes >= ALL;
    }

    /// Returns true if the topic's messages are deleted if and only if newer ones fill its size limit.
    boolean isTopicSized() {
        return keptBytes > 0 && !isTopicWhole();
    }
}
