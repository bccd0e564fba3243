// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.util.Optional;

/// One delivery to a consumer group: the queue and offset, the message id (empty if the body is not what was sent), the
/// time at which a leader stored it by that leader's clock, and the time at which the consumer received it. Both times
/// are from the same monotonic clock.
public record DeliveredMessage(
        String group, MessagePlace place, Optional<SentMessageId> id, long storedNanos, long atNanos) {}
