// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;

/// The addresses of this machine.
public final class OwnAddresses {
    private OwnAddresses() {}

    /// Returns whether `host` is an address or name of this machine.
    public static boolean has(String host) {
        try {
            var ip = InetAddress.getByName(host);
            return ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null;
        } catch (IOException _) {
            return false;
        }
    }
}
