// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import java.util.Optional;

/// One leader change, as the lab reports it. `at` and `outageMillis` are present if the lab knows of a preceding fault:
/// the outage lasts from the fault until the new leader's log is committed and it can acknowledge sends. The `phases`
/// are separate fields, such as `electMillis`. They are consecutive: each starts at the end of the last observed phase
/// before it.
public record Failover(
        @JsonProperty("group") String brokerName,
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
    /// The counts of the first verification after a leader change. `unknown` is the number of sends without a
    /// response since the lab started.
    public record Counted(long acknowledged, long lost, long duplicated, long unknown) {}
}
