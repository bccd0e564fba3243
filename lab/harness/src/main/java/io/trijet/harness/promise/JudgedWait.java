// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import java.util.Optional;

/// A message's wait and its judgement. `countedMicros` is the part of it that no `excuse` covers.
public record JudgedWait(
        MessageWait waited,
        RunTimeline.Period period,
        Optional<ClientWait> excuse,
        long countedMicros,
        long limitMicros) {
    public boolean isLate() {
        return countedMicros > limitMicros;
    }
}
