// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.Job;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.protocol.HeapBytes;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports this node's free disk space to the members of a cluster until it is stopped, and may ask them, one after
/// another, to admit it; `JoinRequests` decides. Runs on a node whose data directory never belonged to a cluster and
/// that is not a configured member.
///
/// The response to a `JoinMessage` that asks to join is the reason why the node has to wait, as text; it is empty for a
/// listed node. Owned by one lane; `waitsFor` is thread-safe.
public final class ClusterJoining {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoining.class);
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();
    /// The number of unanswered join requests per member before this node reports that no member responds.
    private static final int ATTEMPTS_PER_MEMBER = 4;

    private static final int MAX_RESPONSE_BYTES = 2_000;

    private final Environment environment;
    private final Lane lane;
    private final Scope scope;
    private final List<NodeId> members;
    private final Optional<Address> own;
    private int requests;
    private int unanswered;
    private volatile String waitsFor = "";

    /// Creates the join procedure. `members` lists the other nodes, and must not be empty. `own` is the address at
    /// which they reach this node, or empty if it waits for an operator to add it.
    public ClusterJoining(List<NodeId> members, Optional<Address> own, Environment environment, Lane lane) {
        this.members = List.copyOf(members);
        this.environment = environment;
        this.lane = lane;
        scope = Scope.on(lane);
        this.own = own;
    }

    /// Starts sending periodic disk reports and join requests. Must be called on the lane.
    public void start() {
        environment.network().onReceive(Network.JOINING, lane, this::received);
        Job.in(scope, "joining the cluster", ReadPriority.BACKGROUND, this::sendRequests)
                .run();
    }

    /// Stops sending reports and requests. Must be called on the lane.
    public void stop() {
        scope.close();
        waitsFor = "";
    }

    /// Returns a human-readable reason why this node has not joined yet; empty once a member has confirmed the
    /// join.
    public Optional<String> waitsFor() {
        var why = waitsFor;
        return why.isEmpty() ? Optional.empty() : Optional.of(why);
    }

    private Job.Next sendRequests() {
        if (own.isPresent() && unanswered++ == ATTEMPTS_PER_MEMBER * members.size())
            setWaitReason("none of " + members + " responds. Start them with the same cluster-id and secret-file");
        var asked = members.get(requests++ % members.size());
        try {
            var disk = DiskReport.of(
                    environment.disk().totalBytes(), environment.disk().usableBytes(), List.of());
            for (var member : members) {
                var message = new JoinMessage(disk, own.filter(_ -> member.equals(asked)));
                environment.network().send(member, Network.JOINING, message.encode(), MemorySegment.NULL);
            }
        } catch (IOException e) {
            unanswered = 0;
            setWaitReason("its free disk space cannot be determined: " + e.getMessage());
        }
        return new Job.Next.At(environment.clock().nanos() + RETRY_NANOS);
    }

    private void received(NodeId from, MemorySegment answer) {
        if (!scope.isOpen() || answer.byteSize() > MAX_RESPONSE_BYTES) return;
        unanswered = 0;
        setWaitReason(HeapBytes.text(answer));
    }

    private void setWaitReason(String why) {
        var now = why.isEmpty() ? "" : "this node is waiting to join the cluster: " + why;
        if (now.equals(waitsFor)) return;
        waitsFor = now;
        LOG.info("{}", now.isEmpty() ? "this node has joined the cluster" : now);
    }
}
