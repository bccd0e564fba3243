// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// The order in which the I/O threads serve cold reads.
public enum ReadPriority {
    /// A client waits for the read, directly or through a commit or a due delivery.
    CLIENT,
    /// Maintenance, which uses only a part of the I/O threads and yields to clients.
    BACKGROUND
}
