// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

/// Use of TLS on a port, as in RocketMQ's `tls.server.mode`.
public enum TlsMode {
    /// Plain text only.
    DISABLED,
    /// Both on one port: the first byte of a connection tells which.
    PERMISSIVE,
    /// TLS only.
    ENFORCING
}
