// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.tools.exit.Failure;

/// Consumer group that reads a topic from its first message: one official push consumer with its default settings,
/// which holds back its first messages until a gate is open, and notes which it was given.
interface GroupReader extends AutoCloseable {
    void start(BenchTarget target) throws Failure;

    /// True once the group's only consumer can be given messages of every queue.
    boolean isReady();

    @Override
    void close();
}
