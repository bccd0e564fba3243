// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.simulation.checker.QueueId;

/// Moves a shard's log on until its short retention has deleted everything that was written before.
final class LogExpiry {
    private static final String TOPIC = "expiring-filler";
    private static final int MAX_ROUNDS = 20;

    private final ScenarioCluster stage;
    private final BlockingClient client;

    LogExpiry(ScenarioCluster stage, BlockingClient client) {
        this.stage = stage;
        this.client = client;
        stage.create(TOPIC, "");
    }

    void expire(String shard) {
        var queue = new QueueId(shard, TOPIC, 0);
        long end = client.maxOffset(queue);
        for (int round = 0; client.minOffset(queue) <= end; round++) {
            stage.require("a short retention deletes the log", round < MAX_ROUNDS, client.minOffset(queue));
            client.fill(queue, 2);
            stage.pass(2_000);
        }
    }
}
