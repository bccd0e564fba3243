// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.text.TextTable;
import java.util.Locale;

/// Every figure of consumer groups that read the same messages, each all of them. Immutable; as JSON it is the answer
/// of `bench consume -o json`.
///
/// Rates and CPU are over all groups, and only of the `measured` deliveries, which came after the warm-up.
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

    /// Messages of all groups, warm-up included: those that a group got for the first time, never, and again.
    record Outcomes(long delivered, long missing, long deliveredAgain) {}

    /// For people.
    String toText() {
        var text = String.format(
                Locale.ROOT,
                "%s%n%s read %,d messages of %d bytes from the first%n%n%,.0f messages/s, %.1f MiB/s over %.1f s, after %,d of warm-up%n%n",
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
