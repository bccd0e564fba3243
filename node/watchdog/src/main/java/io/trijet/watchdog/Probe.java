// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

/// Result of one liveness probe of a node.
enum Probe {
    ANSWERED,
    /// The node did not respond, although it was not starved of CPU.
    MISSED,
    /// The node did not respond, but was waiting for a CPU, so it may be slow rather than hung.
    STARVED,
    /// The node did not respond, but may not be at fault: the watchdog itself was delayed, or all the other watched
    /// nodes were unresponsive too.
    TELLS_NOTHING
}
