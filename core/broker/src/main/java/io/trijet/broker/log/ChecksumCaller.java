// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

/// The caller that waits for a checksum. Called on the shard's lane.
public interface ChecksumCaller {
    /// True once nobody waits any more: a run that all its callers have left ends.
    boolean isGone();

    void done(LogChecksum checksum);

    /// Nothing is computed for this caller; `why` is for people.
    void rejected(String why);

    /// A step of the run threw, which is counted and logged.
    default void failed() {
        rejected("internal error; see the node's log");
    }
}
