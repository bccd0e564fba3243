// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.hosts;

import io.trijet.harness.cluster.NodeCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hosts that see only each other: a network namespace for each, joined by a bridge in one more. Needs root and
/// `ip`. From the `desk`, in the bridge's namespace, each host is reached by a link of its own that is never cut.
///
/// Nothing of it is seen outside, and it is gone when closed; processes on the hosts must have ended before.
public final class Hosts implements AutoCloseable {
    private static final String BRIDGE = "br0";
    private static final String DESK = "10.78.0.1";
    private static final String SUBNET = "10.77.0.";

    private final String switchName = "trijet-" + ProcessHandle.current().pid() + "-sw";
    private final List<String> namespaces = new ArrayList<>();
    private final List<Host> hosts = new ArrayList<>();

    private @Nullable Host desk;

    private Hosts() {}

    /// An `IOException` says why this machine does not let us.
    public static Hosts create(int count) throws IOException, InterruptedException {
        var hosts = new Hosts();
        try {
            hosts.addNamespace(hosts.switchName);
            hosts.inSwitch("link", "add", BRIDGE, "type", "bridge");
            hosts.inSwitch("link", "set", BRIDGE, "up");
            hosts.inSwitch("link", "set", "lo", "up");
            // The ports of nodes are probed from there.
            ip("netns", "exec", hosts.switchName, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind");
            hosts.desk = new Host(hosts.switchName, DESK);
            for (int i = 0; i < count; i++) hosts.add(i);
            return hosts;
        } catch (IOException | InterruptedException | RuntimeException e) {
            hosts.close();
            throw e;
        }
    }

    private void add(int number) throws IOException, InterruptedException {
        var name = "trijet-" + ProcessHandle.current().pid() + "-" + number;
        var address = SUBNET + (number + 1);
        addNamespace(name);
        ip("link", "add", "eth0", "netns", name, "type", "veth", "peer", "name", port(number), "netns", switchName);
        inSwitch("link", "set", port(number), "master", BRIDGE, "up");
        ip("-n", name, "addr", "add", address + "/24", "dev", "eth0");
        ip("-n", name, "link", "set", "eth0", "up");
        ip("-n", name, "link", "set", "lo", "up");
        var link = "desk" + number;
        ip("link", "add", "eth1", "netns", name, "type", "veth", "peer", "name", link, "netns", switchName);
        ip("-n", name, "link", "set", "eth1", "up");
        ip("-n", name, "route", "add", DESK, "dev", "eth1");
        inSwitch("addr", "add", DESK, "dev", link);
        inSwitch("link", "set", link, "up");
        inSwitch("route", "add", address, "dev", link);
        hosts.add(new Host(name, address));
    }

    private void addNamespace(String name) throws IOException, InterruptedException {
        ip("netns", "add", name);
        namespaces.add(name);
    }

    public Host host(int number) {
        return hosts.get(number);
    }

    public Host desk() {
        return Objects.requireNonNull(desk);
    }

    public List<String> addresses() {
        return hosts.stream().map(Host::address).toList();
    }

    /// Starts node `nN` on host N, by a script in `directory`.
    public NodeCommand entering(NodeCommand usual, Path directory) throws IOException {
        var script = Files.writeString(directory.resolve("enter-host"), """
                #!/bin/sh
                for word; do case $word in *.conf) number=${word##*/n} ;; esac; done
                exec nsenter --net=/run/netns/trijet-%d-${number%%.conf} %s "$@"
                """.formatted(
                        ProcessHandle.current().pid(), usual.java()));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return new NodeCommand(script, usual.jvmArguments());
    }

    /// From now on every packet from or to this host vanishes, and nobody is told.
    public void cutOff(int number) throws IOException, InterruptedException {
        inSwitch("link", "set", port(number), "nomaster");
    }

    /// Ends `cutOff`.
    public void join(int number) throws IOException, InterruptedException {
        inSwitch("link", "set", port(number), "master", BRIDGE);
    }

    private static String port(int number) {
        return "p" + number;
    }

    private void inSwitch(String... arguments) throws IOException, InterruptedException {
        ip(Stream.concat(Stream.of("-n", switchName), Stream.of(arguments)).toArray(String[]::new));
    }

    private static void ip(String... arguments) throws IOException, InterruptedException {
        var line = Stream.concat(Stream.of("ip"), Stream.of(arguments)).toList();
        var process = new ProcessBuilder(line).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) throw new IOException(String.join(" ", line) + ": " + said);
    }

    /// Deletes what can be deleted, also when something cannot.
    @Override
    public void close() throws IOException {
        for (var host : hosts) host.close();
        if (desk != null) desk.close();
        var trouble = new IOException("network namespaces are left over");
        for (var name : namespaces) {
            try {
                ip("netns", "del", name);
            } catch (IOException e) {
                trouble.addSuppressed(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                trouble.addSuppressed(e);
            }
        }
        if (trouble.getSuppressed().length > 0) throw trouble;
    }
}
