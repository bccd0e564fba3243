// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Address and position of a stored message as text, which clients call the offset message id (RocketMQ:
/// `MessageDecoder.createMessageId`). Upper-case hex of IP address, port (32 bit) and physical offset.
public record MessageId(WireHost storeHost, long physicalOffset) {
    /// The number of low bits of a physical offset that hold the log position. The high bits hold the shard number.
    public static final int POSITION_BITS = 48;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final byte[] DIGITS = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);
    private static final int PORT_AND_OFFSET_BYTES = 12;

    /// Returns the message's position in the log of its shard.
    public long position() {
        return physicalOffset & ((1L << POSITION_BITS) - 1);
    }

    public static String encode(WireHost storeHost, long physicalOffset) {
        return storeHost.toHexWithPort() + HEX.toHexDigits(physicalOffset);
    }

    /// Returns the length of the id's text.
    public int textBytes() {
        return 2 * (storeHost.ipBytes() + PORT_AND_OFFSET_BYTES);
    }

    /// Writes the id's text in ASCII, starting at `at`.
    public void writeText(byte[] target, int at) {
        var host = storeHost.toHexWithPort();
        for (int i = 0; i < host.length(); i++) target[at + i] = (byte) host.charAt(i);
        int last = at + textBytes() - 1;
        for (int i = 0; i < 2 * Long.BYTES; i++) target[last - i] = DIGITS[(int) (physicalOffset >>> (4 * i)) & 0xf];
    }

    /// Parses an offset message id. Throws `IllegalArgumentException` if it is malformed.
    public static MessageId parse(String text) {
        int ipBytes = text.length() / 2 - PORT_AND_OFFSET_BYTES;
        boolean knownLength = ipBytes == WireHost.IPV4_BYTES || ipBytes == WireHost.IPV6_BYTES;
        if (!knownLength || text.length() % 2 != 0)
            throw new IllegalArgumentException(
                    "a message id must have 32 or 56 hexadecimal digits, was '" + text + "'");
        var ip = HEX.parseHex(text.substring(0, 2 * ipBytes));
        int port = HexFormat.fromHexDigits(text, 2 * ipBytes, 2 * ipBytes + 8);
        return new MessageId(
                new WireHost(ip, port), HexFormat.fromHexDigitsToLong(text, 2 * ipBytes + 8, text.length()));
    }

    @Override
    public String toString() {
        return encode(storeHost, physicalOffset);
    }
}
