// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

/// Result of one liveness probe of a node.
enum Probe {
    ANSWERED,
    /// The node did not answer although it had a processor.
    MISSED,
    /// The node did not answer and waited for a processor: it is slow, and perhaps not hung.
    STARVED,
    /// The node did not answer, but the watchdog itself was late or no node answered it: no evidence.
    TELLS_NOTHING
}
