// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.trial.Trial;
import java.io.IOException;
import java.util.List;

/// The leader of an idle cluster fails together with its disk, and returns with an empty one. Counts how many
/// acknowledged messages survive.
public record DiskLoss(Trial trial) {
    /// The number of acknowledged messages, and how many of them are missing from at least one replica.
    public record Result(long acknowledged, long lost) {}

    public Result run(List<Acknowledged> acknowledged) throws ClusterException, IOException, InterruptedException {
        trial.play("wipe leader, promote");
        var proof = trial.verify(CrashPass.TOPIC, acknowledged);
        return new Result(acknowledged.size(), proof.lost());
    }
}
