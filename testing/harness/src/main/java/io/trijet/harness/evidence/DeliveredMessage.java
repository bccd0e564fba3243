// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.util.Optional;

/// One message that a consumer group was given: from which place, which one (empty if its body is not what was sent),
/// when a leader had stored it by that leader's clock, and when the consumer got it. Both times are of one monotonic
/// clock.
public record DeliveredMessage(
        String group, MessagePlace place, Optional<SentMessageId> id, long storedNanos, long atNanos) {}
