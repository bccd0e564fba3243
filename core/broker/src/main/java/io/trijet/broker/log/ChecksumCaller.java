// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

/// The caller that waits for a checksum. Called on the shard's lane.
public interface ChecksumCaller {
    /// Returns true once the caller has stopped waiting. A computation ends when all its callers are gone.
    boolean isGone();

    void done(LogChecksum checksum);

    /// Called if no checksum will be computed for this caller, with a human-readable reason.
    void rejected(String why);

    /// Called if a step of the computation threw an exception, which has been counted and logged.
    default void failed() {
        rejected("internal error; see the node's log");
    }
}
