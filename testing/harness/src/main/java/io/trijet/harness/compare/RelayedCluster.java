// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.relay.Relays;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Path;

/// Place where something is broken on purpose: a cluster of its own, whose members talk through relays, gone
/// afterwards.
public record RelayedCluster(Path below, String prefix) {
    /// Action on the running cluster.
    public interface Act<T> {
        T play(TemporaryCluster cluster, Relays relays) throws Failure, IOException, InterruptedException;
    }

    public <T> T on(ClusterShape shape, Act<T> act) throws Failure, InterruptedException {
        try (var relays = new Relays();
                var cluster = TemporaryCluster.start(
                        new TemporaryCluster.Wish(shape, below, prefix, relays), NodeCommand.ofThisProcess())) {
            return act.play(cluster, relays);
        } catch (IOException e) {
            throw unjudged(shape.describe(), e);
        }
    }

    static Failure unjudged(String what, IOException cause) {
        return new Failure(
                ExitCode.UNREACHABLE,
                what + " could not be judged: " + cause.getMessage(),
                "try again; if it stays, say so in an issue",
                cause);
    }
}
