// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Determines from its address whether a caller is a process on this machine.
///
/// Not possible in a container, where published ports and sidecar proxies call from the container's own
/// addresses.
public record Callers(boolean isInContainer) {
    public static Callers ofThisProcess() {
        return new Callers(isContainer(System.getenv())
                || exists("/.dockerenv")
                || exists("/run/.containerenv")
                || isContainer(systemd()));
    }

    /// Returns the container type that systemd recorded, or an empty string. In LXC, LXD, Incus and Proxmox, only
    /// the first process has the `container` variable; systemd copies it to a file.
    private static String systemd() {
        try {
            return Files.readString(Path.of("/run/systemd/container"));
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns whether the container type that systemd recorded denotes a container. WSL is excluded: unlike in a
    /// container, remote callers there never appear to have a local address.
    static boolean isContainer(String containerType) {
        return !containerType.isBlank() && !containerType.strip().equals("wsl");
    }

    private static boolean exists(String marker) {
        return Files.exists(Path.of(marker));
    }

    /// Detects a container from environment variables: container engines set `container`, and Kubernetes sets the
    /// address of its API.
    static boolean isContainer(Map<String, String> environment) {
        return environment.containsKey("container") || environment.containsKey("KUBERNETES_SERVICE_HOST");
    }

    public boolean isLocal(ServerRequest request) {
        return isLocal(address(request.remotePeer()), address(request.localPeer()));
    }

    /// Returns whether the caller is on this machine, that is, its address is loopback or equals `here`, the
    /// address at which it reached this server. Always false in a container.
    boolean isLocal(InetAddress caller, InetAddress here) {
        return !isInContainer && (caller.isLoopbackAddress() || caller.equals(here));
    }

    private static InetAddress address(PeerInfo peer) {
        return ((InetSocketAddress) peer.address()).getAddress();
    }
}
