// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.NodeConfig;
import java.util.List;

/// Creates the reports of other nodes for tests outside of this package.
public final class TestReports {
    private TestReports() {}

    /// The report of a node with these settings, this archive location and an empty disk.
    public static NodeReport of(NodeConfig.Settings settings, String archive) {
        return new NodeReport(FileSettings.of(settings, archive), new DiskState(0, List.of(0)));
    }
}
