// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.QueueName;

/// A leader's answer about a queue: how far a consumer group is, and how far the queue goes. One thread asks, so each
/// look is later than the one before.
public record Seen(String group, QueueName queue, long committed, long end) {}
