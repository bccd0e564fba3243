// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.Failure;
import java.util.Optional;

/// A way to send messages. Blocks until every message of the plan has an outcome.
interface Load extends AutoCloseable {
    void run(LoadPlan plan, Tally tally) throws Failure, InterruptedException;

    /// Returns the deliveries of this load's own consumer, if it has one. The `Tally` of a run must report to them.
    default Optional<DeliveryTimes> deliveries() {
        return Optional.empty();
    }

    /// Returns the name of the sending client, for the report.
    default String client() {
        return "official";
    }

    @Override
    void close();
}
