// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

/// Ends a process whose node list was abandoned by a forced recovery. Consensus identifies members by number, so only a
/// new process can use the cluster's list.
public final class NodesRenumberedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NodesRenumberedException() {
        super("a forced recovery has undone membership changes that this node had applied:"
                + " it rejoins with the cluster's node list when it restarts");
    }
}
