// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import io.trijet.harness.evidence.DeferredMessage;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.SentMessageId;
import java.util.List;

/// The history of a run's transactional orders and delayed reminders. `deliveries` is what the consumer with the SQL92
/// filter received. `unchecked`: orders that were left to the broker's transaction check, which never came.
public record OrderHistory(
        List<DeferredMessage> messages,
        List<Replica> replicas,
        List<DeliveredMessage> deliveries,
        List<SentMessageId> unchecked) {
    public static final OrderHistory NONE = new OrderHistory(List.of(), List.of(), List.of(), List.of());
}
