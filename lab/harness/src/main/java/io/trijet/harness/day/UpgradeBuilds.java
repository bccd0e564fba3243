// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.earlier.EarlierBuild;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;

/// The two builds of a day with an upgrade: that of `commit`, and this one. Their versions differ, so a node's version
/// shows which of them it runs. Immutable.
public record UpgradeBuilds(String commit, String oldVersion, NodeCommand oldNodes, String newVersion) {
    /// Builds the git revision `name`, unless an earlier run did.
    public static UpgradeBuilds from(String name) throws Failure, IOException, InterruptedException {
        var checkout = EarlierBuild.checkout(DayOptions.UPGRADE_FROM);
        var earlier = EarlierBuild.of(checkout, name);
        var oldVersion = versionOf(earlier.directory());
        var newVersion = versionOf(checkout);
        if (oldVersion.equals(newVersion))
            throw new Failure(
                    ExitCode.USAGE,
                    earlier.commit() + " has version " + oldVersion + ", like this build",
                    "choose a commit of an earlier version");
        return new UpgradeBuilds(earlier.commit(), oldVersion, earlier.nodes(), newVersion);
    }

    private static String versionOf(Path sources) throws IOException, InterruptedException {
        var output = ShortProcess.require(sources.resolve("trijet").toString(), "--version");
        return output.substring(output.lastIndexOf(' ') + 1);
    }
}
