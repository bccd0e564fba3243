// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerReader;
import java.util.concurrent.TimeUnit;

/// Finds the failed listener calls after which a message must become a dead letter. Pure.
record LastFailures(RunTimeline timeline, LedgerReader reader) {
    boolean contains(LedgerEntry.Call failure) {
        return failure.attempt() >= reader.role().lastAttempt() || precedesLostLastAttempt(failure);
    }

    /// Returns true if the last attempt went to a version 5 process that crashed before it called its listener. No
    /// node can tell that from a crash in the listener.
    private boolean precedesLostLastAttempt(LedgerEntry.Call failure) {
        var role = reader.role();
        if (role.library() != ClientLibrary.GRPC
                || failure.attempt() != role.lastAttempt() - 1
                || !reader.calls(failure.id()).getLast().equals(failure)) return false;
        long dueMicros = failure.micros() + TimeUnit.MICROSECONDS.convert(role.retryDelay());
        return timeline.restarts().stream()
                .anyMatch(restart -> restart.isCrash()
                        && restart.roles().contains(role.name())
                        && Math.abs(restart.micros() - dueMicros) <= Excuses.IN_FLIGHT_MICROS);
    }
}
