// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.lab;

import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterSecurity;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.lab.Lab;
import io.trijet.lab.http.ListenAddress;
import java.nio.file.Path;
import java.util.Optional;

/// Settings of the tests' labs: on loopback and free ports, for everybody, looking after its nodes.
final class TestLab {
    private TestLab() {}

    /// Without `shardCount` a new cluster has as many as its mode usually has.
    static Lab.Settings settings(Path data, Optional<Integer> shardCount) throws Exception {
        return new Lab.Settings(
                data,
                PortPlan.startingAt(TestCluster.freeBlock()),
                ListenAddress.LOCAL,
                Programs.node(),
                new Lab.Forming(ClusterPlan.Flush.SYNC, shardCount, new ClusterSecurity.Options(false, false)),
                new Lab.Supervision(true, true, true),
                Optional.empty());
    }
}
