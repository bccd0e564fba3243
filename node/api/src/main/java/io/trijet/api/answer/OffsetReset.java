// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/// The target offsets of a consumer group reset, by queue: the response of `POST /v1/console/reset-preview`.
/// `remaining` is empty if the group's account is unknown.
public record OffsetReset(String consumer, List<QueueReset> queues, Optional<Remaining> remaining) {
    /// The numbers of retries, delayed messages and undecided transactional messages that the group still receives
    /// after an offset reset, because they wait outside the queues being reset.
    public record Remaining(long retrying, long delayed, long undecided) {}

    /// The reset of one queue. `skipped` counts the unconsumed messages that it skips, and `repeated` the consumed
    /// messages that are delivered again. A POP group may have both.
    public record QueueReset(
            String topic,
            @JsonProperty("group") String brokerName,
            int queue,
            long from,
            long to,
            long skipped,
            long repeated) {}

    /// The response of `POST /v1/console/reset`.
    public record ResetResult(int queues) {}

    /// The maximum number of queues per request, which keeps the body within its size limit.
    public static final int MAX_QUEUES = 200;

    public long skipped() {
        return queues.stream().mapToLong(QueueReset::skipped).sum();
    }

    public long repeated() {
        return queues.stream().mapToLong(QueueReset::repeated).sum();
    }
}
