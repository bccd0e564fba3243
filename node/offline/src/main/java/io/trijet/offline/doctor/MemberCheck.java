// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import io.trijet.api.OwnAddresses;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.config.ServerConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.offline.nodes.NodeHttp;
import io.trijet.offline.nodes.NodeUrl;
import io.trijet.runtime.FileDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks that the other members are reachable, and that their clocks agree with this machine's.
final class MemberCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /// The clock skew that causes a warning. It allows for the one-second resolution of the HTTP `Date` header.
    private static final Duration SKEW = Duration.ofSeconds(3);

    private MemberCheck() {}

    static List<CheckResult> run(ServerConfig config) {
        var findings = new ArrayList<CheckResult>();
        for (var member : members(config, findings).entrySet()) {
            if (member.getKey().equals(config.node().self())) continue;
            var reached = reach(member.getKey().name(), member.getValue());
            findings.add(reached);
            var host = member.getValue().host();
            if (reached.remedy().isEmpty() && !OwnAddresses.has(host))
                clock(member.getKey().name(), date(NodeUrl.of(config, host))).ifPresent(findings::add);
        }
        return findings;
    }

    /// Returns the members as the node would determine them: the stored list if membership has changed, otherwise
    /// the configured one. A configured address overrides a stored one.
    private static Map<NodeId, Address> members(ServerConfig config, List<CheckResult> findings) {
        var configured = config.memberAddresses().members();
        if (!Files.exists(config.data().resolve(StoredNodes.FILE))) return configured;
        try (var disk = FileDisk.readOnly(config.data())) {
            var members = new LinkedHashMap<NodeId, Address>();
            for (var listed : StoredNodes.read(disk).present())
                members.put(listed.node(), configured.getOrDefault(listed.node(), listed.address()));
            return members;
        } catch (AccessDeniedException _) {
            // `DiskCheck` reports a directory that this user cannot read.
            return configured;
        } catch (IOException e) {
            findings.add(CheckResult.problem(
                    "member",
                    "the node cannot start: " + e.getMessage(),
                    "copy the file " + StoredNodes.FILE + " from the data directory of another node"));
            return configured;
        }
    }

    private static CheckResult reach(String name, Address address) {
        var what = name + " at " + address;
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(address.host()), address.port()), (int)
                    TIMEOUT.toMillis());
            return CheckResult.ok("member", what + " is reachable");
        } catch (UnknownHostException _) {
            return CheckResult.problem("member", what + ": unknown host", "correct the key members, or the hosts file");
        } catch (SocketTimeoutException _) {
            return CheckResult.problem(
                    "member", what + " is not responding", "open the port in the firewall between the nodes");
        } catch (IOException e) {
            return CheckResult.warning("member", what + ": " + e.getMessage(), "start the node there");
        }
    }

    private static Optional<String> date(String url) {
        try (var node = new NodeHttp(url, TIMEOUT, NodeHttp.Access.ofProcess())) {
            return node.get("/health/live").date();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Compares this machine's clock with `date`, the other node's time. Returns empty if that time is unknown, as
    /// when the node's HTTP API is unreachable.
    private static Optional<CheckResult> clock(String name, Optional<String> date) {
        if (date.isEmpty()) return Optional.empty();
        try {
            var there = ZonedDateTime.parse(date.get(), DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant();
            var skew = Duration.between(Instant.now(), there).abs();
            if (skew.compareTo(SKEW) < 0) return Optional.of(CheckResult.ok("clock", "agrees with that of " + name));
            return Optional.of(CheckResult.warning(
                    "clock",
                    "differs from that of " + name + " by " + skew.toSeconds() + " s",
                    "run a time service (chrony, systemd-timesyncd) on each machine:"
                            + " message timestamps come from these clocks"));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
