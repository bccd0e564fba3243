// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

/// The quantity that is summed for one kind of traffic.
public enum TrafficKind {
    MESSAGES,
    BYTES,
    /// The duration of the calls, in milliseconds.
    MILLIS
}
