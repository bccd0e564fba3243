// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import io.trijet.environment.Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// An IP address and port in the encoding of messages and message ids. Created once per connection.
public final class WireHost {
    static final int IPV4_BYTES = 4;
    static final int IPV6_BYTES = 16;
    static final int MAX_PORT = 65_535;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final byte[] ip;
    private final int port;
    /// The cached result of `toHexWithPort`; null until first used. A race is harmless, since all threads compute
    /// the same string.
    private @Nullable String hexWithPort;

    WireHost(byte[] ip, int port) {
        if (port < 0 || port > MAX_PORT) throw new IllegalArgumentException("port must be 0 to 65535, was " + port);
        this.ip = ip;
        this.port = port;
    }

    /// Converts an address whose host is an IP literal (IPv6 with or without brackets) or `localhost`. Other host
    /// names must be resolved first.
    public static WireHost of(Address address) {
        return new WireHost(IpLiteral.parse(address.host()), address.port());
    }

    public boolean isIpv6() {
        return ip.length == IPV6_BYTES;
    }

    public int port() {
        return port;
    }

    /// Returns the length of the IP address: 4 or 16 bytes.
    int ipBytes() {
        return ip.length;
    }

    void writeTo(ByteBuffer target) {
        target.put(ip).putInt(port);
    }

    public Address toAddress() {
        return new Address(IpLiteral.format(ip), port);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WireHost host && port == host.port && Arrays.equals(ip, host.ip);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(ip) + port;
    }

    /// Returns `host:port`, with an IPv6 address in brackets.
    @Override
    public String toString() {
        return toAddress().toString();
    }

    String toHex() {
        return HEX.formatHex(ip);
    }

    /// Returns the address and port in hex, which is the prefix of every message id of this store host.
    String toHexWithPort() {
        var known = hexWithPort;
        if (known == null) hexWithPort = known = toHex() + HEX.toHexDigits(port);
        return known;
    }
}
