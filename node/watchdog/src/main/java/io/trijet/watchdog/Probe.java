// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

/// Result of one liveness probe of a node.
enum Probe {
    ANSWERED,
    /// The node did not respond, although it was not starved of CPU.
    MISSED,
    /// The node did not respond, but was waiting for a CPU, so it may be slow rather than hung.
    STARVED,
    /// The node did not respond, but the probe is inconclusive because the watchdog itself was late or no node
    /// responded.
    TELLS_NOTHING
}
