// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Optional;

/// One change of a leader, as the lab tells it. `at` and `outageMillis` are there if the lab knows a fault before
/// it: the outage lasts from the fault until what the new leader acknowledges is safe. The `phases` are fields of
/// their own, such as `electMillis`, and follow each other, each from the end of the one before it that was seen.
public record Failover(
        String group,
        String from,
        String to,
        long term,
        String cause,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> at,
        long atMillis,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> outageMillis,
        @JsonAnyGetter Map<String, Long> phases,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> firstAcknowledgementMillis,

        Optional<Counted> ledger) {
    /// Counts of a verification, for each change of a leader before it.
    /// `unknown`: sends since the lab was started that nobody answered.
    public record Counted(long acknowledged, long lost, long duplicated, long unknown) {}
}
