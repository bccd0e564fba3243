// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.lab.cluster.Supervisor;
import io.trijet.lab.http.LabAccess;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.util.Optional;

/// The current users of the lab's cluster, as its nodes report them. While no node responds, only the lab's own user is
/// admitted, so that the nodes can still be started.
public record ClusterUsers(Supervisor supervisor, NodeApiClient http) implements LabAccess.Users {
    @Override
    public Optional<String> rejection(Credentials given, Action action) {
        try {
            for (var node : supervisor.running()) {
                try {
                    http.requireAccess(node, given, action);
                    return Optional.empty();
                } catch (IOException e) {
                    // Try the next node.
                }
            }
        } catch (NodeApiClient.Rejected e) {
            return Optional.of(e.detail());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (OwnCredentials.matches(given)) return Optional.empty();
        return Optional.of("no node responds, so only the user in the lab's own file can be authenticated");
    }
}
