// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

/// The location of a message in the cluster: its queue and its offset.
public record MessagePlace(QueueName queue, long offset) {
    @Override
    public String toString() {
        return queue + "@" + offset;
    }
}
