// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.protocol.HeapBytes;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Admits nodes that ask to join (`ClusterJoining`), as `trijet node add` does, following `JoinRule`. Runs on every
/// member, leader or not, and records the disk reports of all new nodes. Owned by one lane.
///
/// The only state is which nodes asked within the last few seconds: a request that is lost, or whose member fails, is
/// sent again, and a duplicate finds the node already listed.
public final class JoinRequests {
    private static final Logger LOG = LoggerFactory.getLogger(JoinRequests.class);
    /// How long a join request is remembered; longer than a node takes to try every member.
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(20).toNanos();

    /// The valid node names. They exclude spaces and commas, which are separators in the node list's text.
    private static final Pattern NODE = Pattern.compile("[A-Za-z0-9_.-]{1,127}");

    private static final int MAX_APPLICANTS = NodeConfig.MAX_MEMBERS;

    private final Cluster cluster;
    private final NodeConfig config;
    private final DiskReports disks;
    private final Network network;
    private final Lane lane;
    private final Environment environment;
    private final Map<NodeId, Request> applicants = new TreeMap<>();
    private SortedMap<NodeId, String> rejections = new TreeMap<>();
    /// The reason why the last proposed node list was rejected; empty if it was accepted.
    private String rejected = "";
    private boolean isChanging;

    private record Request(Address address, long atNanos) {}

    /// Reads and changes the cluster's node list, as an operator would. Thread-safe.
    public interface Cluster {
        /// Returns the current node list, on which the next change must be based.
        NodeList nodes();

        /// Proposes a node list. Calls `whenKnown` on any thread.
        void change(NodeList next, Consumer<CallOutcome<Applied>> whenKnown);
    }

    public JoinRequests(Cluster cluster, NodeConfig config, DiskReports disks, Environment environment, Lane lane) {
        this.config = config;
        this.disks = disks;
        this.cluster = cluster;
        this.environment = environment;
        this.lane = lane;
        network = environment.network();
    }

    public void start() {
        network.onReceive(Network.JOINING, lane, this::received);
    }

    private void received(NodeId from, MemorySegment message) {
        var reported = JoinMessage.decode(message)
                .filter(_ -> NODE.matcher(from.name()).matches());
        if (reported.isEmpty()) {
            environment.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
            return;
        }
        disks.report(from, reported.get().disk());
        reported.get().address().ifPresent(address -> onJoinRequest(from, address));
    }

    private void onJoinRequest(NodeId node, Address address) {
        long now = environment.clock().nanos();
        applicants.values().removeIf(request -> now - request.atNanos() > REMEMBERED_NANOS);
        if (applicants.size() < MAX_APPLICANTS || applicants.containsKey(node))
            applicants.put(node, new Request(address, now));
        if (!isChanging) decide();
        network.send(node, Network.JOINING, HeapBytes.of(answer(node)), MemorySegment.NULL);
    }

    private void decide() {
        var addresses = new TreeMap<NodeId, Address>();
        applicants.forEach((node, request) -> addresses.put(node, request.address()));
        var before = cluster.nodes();
        var decision = JoinRule.of(before, addresses, config.added().count(before));
        rejections = decision.rejections();
        decision.next().ifPresent(this::change);
    }

    private void change(NodeList next) {
        isChanging = true;
        cluster.change(
                next,
                outcome -> lane.post(() -> {
                    isChanging = false;
                    var failure = outcome.failureMessage();
                    var why = failure.orElse("");
                    if (failure.isEmpty()) LOG.info("nodes=\"{}\" because new nodes asked to join", next);
                    else if (!why.equals(rejected)) LOG.warn("join request of new nodes rejected why=\"{}\"", why);
                    rejected = why;
                }));
    }

    /// Returns the response to a join request: the reason to wait, or an empty string if the node is already
    /// listed.
    private String answer(NodeId node) {
        if (cluster.nodes().isPresent(node)) return "";
        var own = rejections.getOrDefault(node, rejected);
        return own.isEmpty() ? "the request is being submitted to the other nodes" : own;
    }
}
