// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Comparator;

/// Identifies a queue by broker name, topic and number, as clients do.
public record QueueId(String broker, String topic, int queueId) implements Comparable<QueueId> {
    private static final Comparator<QueueId> ORDER =
            Comparator.comparing(QueueId::broker).thenComparing(QueueId::topic).thenComparingInt(QueueId::queueId);

    @Override
    public int compareTo(QueueId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return broker + "/" + topic + "/" + queueId;
    }
}
