// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

/// The reason why a cluster cannot change to a node list. `message` includes the remedy.
public record NodeListRejection(Kind kind, String message) {
    public enum Kind {
        /// The list breaks a rule of membership, whatever state the nodes are in.
        INVALID,
        /// The list was derived from one that has been replaced since.
        OUTDATED,
        /// The same list may be accepted once a node has started, a leader is elected or voters have changed.
        TOO_EARLY,
        /// A node lacks the disk space or the memory for its replicas.
        NO_ROOM,
        /// The cluster's mode or feature level allows no membership changes.
        UNSUPPORTED;

        NodeListRejection because(String message) {
            return new NodeListRejection(this, message);
        }
    }
}
