// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.protocol.text.Units;

/// The file, queue and term counts of a node that stores `bytes`, of which `keptPercent` are kept files and the rest is
/// log.
///
/// A file of `SEGMENT_BYTES` stands for a segment of 1 GiB, or for a kept file of 256 MiB. Four fifths of the queues
/// have kept messages.
record AgeModel(long bytes, int keptPercent, int queues) {
    static final long SEGMENT_BYTES = 64 << 10;

    /// The body of a kept message. A file holds 32, because one for each queue would take many minutes to send.
    static final int KEPT_BODY_BYTES = 1_800;

    private static final long REAL_SEGMENT_BYTES = 1L << 30;
    private static final long REAL_KEPT_FILE_BYTES = 256L << 20;
    private static final int SEGMENTS_PER_TERM = 32;
    private static final int MIN_SEGMENTS = 96;

    long segments() {
        return Math.max(MIN_SEGMENTS, (bytes - keptBytes()) / REAL_SEGMENT_BYTES);
    }

    long keptFiles() {
        return keptBytes() / REAL_KEPT_FILE_BYTES;
    }

    private long keptBytes() {
        return bytes * keptPercent / 100;
    }

    /// Returns the TiB that a number of kept files stands for.
    static double tebibytesOf(double keptFiles) {
        return keptFiles * REAL_KEPT_FILE_BYTES / (1L << 40);
    }

    long terms() {
        return segments() / SEGMENTS_PER_TERM;
    }

    int keptTopics() {
        return queues * 4 / 5 / AgedTraffic.QUEUES_PER_TOPIC;
    }

    int bulkTopics() {
        return queues / AgedTraffic.QUEUES_PER_TOPIC - keptTopics();
    }

    /// Estimates the most disk space that one replica takes while it is built, including indexes.
    long replicaBytes() {
        return (segments() * 3 / 2 + keptFiles() * 3) * SEGMENT_BYTES;
    }

    String name() {
        return Units.BYTES.format(bytes);
    }
}
