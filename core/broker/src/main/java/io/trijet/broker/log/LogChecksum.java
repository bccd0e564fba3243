// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

/// The CRC-32C of the log's bytes `[from, to)`: the part of the requested range that this member has below its safe
/// end.
public record LogChecksum(long from, long to, int crc) {}
