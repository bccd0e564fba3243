// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.relay;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcesses;
import io.trijet.harness.cluster.PeerAddresses;
import io.trijet.harness.machine.Prerequisite;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Random;
import java.util.TreeMap;

/// The relays of one cluster: one per pair, between the connecting member (whose name sorts first) and the other. A
/// member that joins a running cluster has one relay shared by the others, which identifies the connecting member.
/// Thread-safe.
public final class Relays implements PeerAddresses, AutoCloseable {
    private final TreeMap<Direction, Flow> flows = new TreeMap<>();
    private final TreeMap<Direction, Relay> relays = new TreeMap<>();
    /// The shared relays, by the name of their target member.
    private final TreeMap<String, Relay> shared = new TreeMap<>();
    private Settings settings = _ -> Flow.Setting.UNTOUCHED;

    /// One direction of the network link between two members.
    public record Direction(String from, String to) implements Comparable<Direction> {
        Direction back() {
            return new Direction(to, from);
        }

        @Override
        public int compareTo(Direction other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    /// A network fault, given as its effect on the traffic from each member to each other member.
    public interface Settings {
        Flow.Setting of(Direction direction);

        /// Returns settings under which the member can neither send to nor receive from the others.
        static Settings isolating(String member) {
            return direction ->
                    direction.from().equals(member) || direction.to().equals(member)
                            ? Flow.Setting.CUT
                            : Flow.Setting.UNTOUCHED;
        }

        /// Combines several faults, applying the worst setting to each direction.
        static Settings worst(Collection<Settings> faults) {
            return direction ->
                    faults.stream().map(fault -> fault.of(direction)).reduce(Flow.Setting.UNTOUCHED, Flow.Setting::and);
        }
    }

    /// Returns the address of the fault-injecting proxy between two members, starting the proxy if needed. Only the
    /// member whose name sorts first opens connections, so the other member is simply given the real address.
    @Override
    public synchronized String address(NodePlan from, NodePlan to) throws IOException {
        if (from.name().compareTo(to.name()) >= 0) return to.memberAddress();
        var direction = new Direction(from.name(), to.name());
        var relay = relays.get(direction);
        if (relay == null) {
            var flows = flows(direction);
            relay = Relay.start(target(to), _ -> flows);
            relays.put(direction, relay);
        }
        return address(relay);
    }

    /// Returns true only on Linux, because a shared relay looks up the connecting member in `/proc`.
    @Override
    public boolean supportsJoining() {
        return Prerequisite.LINUX.isMet();
    }

    @Override
    public synchronized String addressForAll(NodePlan to, NodeProcesses running) throws IOException {
        var relay = shared.get(to.name());
        if (relay == null) {
            relay = Relay.start(
                    target(to), accepted -> flows(new Direction(Dialler.of(accepted, running.all()), to.name())));
            shared.put(to.name(), relay);
        }
        return address(relay);
    }

    private static InetSocketAddress target(NodePlan to) {
        return new InetSocketAddress(to.host(), to.member());
    }

    private static String address(Relay relay) {
        return NodePlan.HOST + ":" + relay.port();
    }

    private synchronized Relay.Flows flows(Direction direction) {
        return new Relay.Flows(flow(direction), flow(direction.back()));
    }

    /// Returns the `Flow` that applies faults to one direction of traffic, creating it if needed. A new one
    /// inherits the active faults.
    private Flow flow(Direction direction) {
        return flows.computeIfAbsent(direction, _ -> {
            var flow = new Flow(new Random());
            flow.set(settings.of(direction));
            return flow;
        });
    }

    /// Applies the fault settings to all current and future traffic between members.
    public synchronized void set(Settings wanted) {
        settings = wanted;
        flows.forEach((direction, flow) -> flow.set(wanted.of(direction)));
    }

    /// Returns the number of network chunks that have been subjected to an injected fault, on all links.
    public synchronized long touched() {
        return flows.values().stream().mapToLong(Flow::touched).sum();
    }

    @Override
    public synchronized void close() throws IOException {
        for (var relay : relays.values()) relay.close();
        for (var relay : shared.values()) relay.close();
    }
}
