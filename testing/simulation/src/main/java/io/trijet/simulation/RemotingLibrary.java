// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.FrameCodec;

/// The versions of RocketMQ's Java remoting client whose habits the simulator mimics.
enum RemotingLibrary {
    JAVA_4_9(409),
    JAVA_5_5(FrameCodec.VERSION);

    /// The number in the header of each request (RocketMQ: `MQVersion`).
    final int code;

    RemotingLibrary(int code) {
        this.code = code;
    }

    /// Returns true if the client fails its pending requests when its peer closes the connection normally.
    boolean noticesClose() {
        return this == JAVA_5_5;
    }

    boolean followsGoAway() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client sends a heartbeat on each new connection, and then rebalances.
    boolean greetsNewConnections() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client rebalances at most once a second, but every second until it has all of its
    /// queues, and waits half a second before the first pull.
    boolean pacesRebalances() {
        return this == JAVA_5_5;
    }

    /// Returns true if a push consumer takes a queue anew at once when the broker has rejected its offset.
    boolean rebalancesAtMovedOffset() {
        return this == JAVA_5_5;
    }

    /// Returns true if the client takes any error of an offset query to mean that its group has no offset.
    boolean takesErrorsForNoOffset() {
        return this == JAVA_4_9;
    }
}
