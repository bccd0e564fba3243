// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.text.TextTable;
import java.util.Locale;

/// The results of consumer groups that each read the same set of messages. Immutable; its JSON is the output of `bench
/// consume -o json`.
///
/// Rates and CPU time are totals over all groups, and cover only the `measured` deliveries after the warm-up.
record ReadReport(
        String command,
        String target,
        String client,
        int consumerGroups,
        int sizeBytes,
        long messages,
        Outcomes outcomes,
        long measured,
        double seconds,
        double messagesPerSecond,
        double mebibytesPerSecond,
        BenchReport.Cpu cpu,
        BenchReport.Machine machine) {

    /// The numbers of first deliveries, undelivered messages and redeliveries, over all groups and including the
    /// warm-up.
    record Outcomes(long delivered, long missing, long deliveredAgain) {}

    /// Returns the report as human-readable text.
    String toText() {
        var text = String.format(
                Locale.ROOT,
                "%s%n%s read %,d messages of %d bytes from the start%n%n%,.0f messages/s,"
                        + " %.1f MiB/s over %.1f s, after %,d warm-up messages%n%n",
                target,
                consumerGroups == 1 ? "one " + client : consumerGroups + " groups of one " + client + " each",
                messages,
                sizeBytes,
                messagesPerSecond,
                mebibytesPerSecond,
                seconds,
                outcomes.delivered() - measured);
        return text
                + new TextTable("DELIVERED", "MISSING", "DELIVERED AGAIN")
                        .row(outcomes.delivered(), outcomes.missing(), outcomes.deliveredAgain())
                + "\n" + cpu.toTable() + "\n" + machine.toText();
    }
}
