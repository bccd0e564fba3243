// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.QueueName;

/// A leader's response about a queue: a consumer group's offset, and the queue's end. One thread polls, so each
/// observation is later than the previous one.
public record OffsetObservation(String group, QueueName queue, long committed, long end) {}
