// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.nodes;

import io.trijet.api.OwnAddresses;
import io.trijet.config.ServerConfig;
import java.net.InetAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The URL of a node's control API. All nodes of a cluster use the same scheme, http or https, and those on other
/// machines usually have the same port as this machine's node.
public final class NodeUrl {
    private NodeUrl() {}

    /// Builds a URL for a configured host, replacing a wildcard address with loopback.
    public static URI of(boolean isSecured, String host, int port, String path) {
        // Host names are not resolved, because they must match the certificate.
        var name = isAnyAddress(host) ? "127.0.0.1" : host;
        boolean isBareIpv6 = name.indexOf(':') >= 0 && !name.startsWith("[");
        var scheme = isSecured ? "https://" : "http://";
        return URI.create(scheme + (isBareIpv6 ? "[" + name + "]" : name) + ":" + port + path);
    }

    /// Returns the URL of the node on `host`, assuming that it uses this node's scheme and port.
    public static String of(ServerConfig config, String host) {
        return of(config.tls().http(), host, config.listening().http().port(), "")
                .toString();
    }

    /// Returns each member's URL by node name. Omits other nodes on this machine, because they use different ports.
    public static SequencedMap<String, String> ofMembers(ServerConfig config) {
        var urls = new LinkedHashMap<String, String>();
        for (var member : config.memberAddresses().members().entrySet()) {
            boolean isSelf = member.getKey().equals(config.node().self());
            // A certificate from a corporate CA lists the machine's name, not its loopback address.
            boolean isByName = config.tls().http()
                    && isAnyAddress(config.listening().http().host());
            var host = isSelf && !isByName
                    ? config.listening().http().host()
                    : member.getValue().host();
            if (isSelf || !OwnAddresses.has(host)) urls.put(member.getKey().name(), of(config, host));
        }
        return urls;
    }

    private static boolean isAnyAddress(String host) {
        try {
            return host.equals("*") || InetAddress.ofLiteral(host).isAnyLocalAddress();
        } catch (IllegalArgumentException _) {
            // The host is a name, not an IP address.
            return false;
        }
    }
}
