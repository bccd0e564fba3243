// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

/// Automatic creation on first use: of a topic by a send, with at most `topicQueues` queues, and of a consumer group by
/// its consumer.
public record AutoCreation(boolean topics, boolean groups, int topicQueues) {
    public static AutoCreation defaults() {
        return new AutoCreation(true, true, 8);
    }
}
