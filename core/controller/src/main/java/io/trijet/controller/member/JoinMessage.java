// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.environment.Address;
import io.trijet.protocol.HeapBytes;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A message from a non-member to a member: its free disk space and, if it asks to join, the address at which members
/// can reach it.
///
/// ```
///  UTF-8:  total bytes, used bytes [, host:port]   separated by spaces
/// ```
record JoinMessage(DiskReport disk, Optional<Address> address) {
    private static final int MAX_BYTES = 400;
    /// The message's syntax. The address must not contain spaces or commas, which are separators in the node list's
    /// text.
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18})(?: ([A-Za-z0-9_.:\\[\\]-]+))?");

    MemorySegment encode() {
        var text = disk.totalBytes() + " " + disk.usedBytes()
                + address.map(own -> " " + own).orElse("");
        return HeapBytes.of(text);
    }

    /// Decodes a message; returns empty if it is malformed.
    static Optional<JoinMessage> decode(MemorySegment bytes) {
        if (bytes.byteSize() > MAX_BYTES) return Optional.empty();
        var parts = TEXT.matcher(HeapBytes.text(bytes));
        if (!parts.matches()) return Optional.empty();
        try {
            var disk = new DiskReport(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), List.of());
            var address = Optional.ofNullable(parts.group(3)).map(Address::parse);
            return disk.isPossible() ? Optional.of(new JoinMessage(disk, address)) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
