// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

/// Use of TLS on a port, as in RocketMQ's `tls.server.mode`.
public enum TlsMode {
    /// Plain text only.
    DISABLED,
    /// TLS and plaintext on one port, distinguished by the first byte of a connection.
    PERMISSIVE,
    /// TLS only.
    ENFORCING
}
