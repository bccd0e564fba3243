// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.Failure;

/// A consumer group that reads a topic from its first message, using one official push consumer with default settings.
/// It holds back its first messages until a gate opens, and records which messages it received.
interface GroupReader extends AutoCloseable {
    void start(BenchTarget target) throws Failure;

    /// Returns true once the group's only consumer can receive messages from every queue.
    boolean isReady();

    @Override
    void close();
}
