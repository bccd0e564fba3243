// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.Failure;

/// A way to send messages. Blocks until every message of the plan has an outcome.
interface Load extends AutoCloseable {
    void run(LoadPlan plan, Tally tally) throws Failure, InterruptedException;

    /// Returns the name of the sending client, for the report.
    default String client() {
        return "official";
    }

    @Override
    void close();
}
