// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import io.trijet.protocol.message.IpLiteral;
import java.util.Optional;

/// The source IP addresses to which a policy applies: one address, or a range such as `10.1.0.0/16`.
public final class AddressRange {
    private final String text;
    private final byte[] first;
    private final int bits;

    private AddressRange(String text, byte[] first, int bits) {
        this.text = text;
        this.first = first;
        this.bits = bits;
    }

    /// Parses an IP address or CIDR range. Returns empty if it is malformed.
    public static Optional<AddressRange> of(String text) {
        var range = text.strip();
        int slash = range.indexOf('/');
        try {
            var ip = IpLiteral.parse(slash < 0 ? range : range.substring(0, slash));
            int max = ip.length * Byte.SIZE;
            int bits = slash < 0 ? max : Integer.parseInt(range.substring(slash + 1));
            return bits < 0 || bits > max ? Optional.empty() : Optional.of(new AddressRange(range, ip, bits));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether the range contains `host`, the literal IP address of a connection.
    public boolean contains(String host) {
        try {
            return contains(IpLiteral.parse(host));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private boolean contains(byte[] ip) {
        if (ip.length != first.length) return false;
        for (int i = 0; i < ip.length; i++) {
            int compared = Math.clamp(bits - i * (long) Byte.SIZE, 0, Byte.SIZE);
            int mask = 0xff << (Byte.SIZE - compared);
            if (((ip[i] ^ first[i]) & mask & 0xff) != 0) return false;
        }
        return true;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddressRange range && text.equals(range.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /// Returns the text from which the range was parsed.
    @Override
    public String toString() {
        return text;
    }
}
