// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Listed;
import io.trijet.config.ServerConfig;
import io.trijet.controller.member.JoinRequests;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.protocol.CallOutcome.Reason;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Consumer;

/// The cluster's node list as offered for membership changes, to operators over HTTP and to new nodes that request to
/// join. Reports when this node's configuration forbids such changes.
public record ListedNodes(ServerConfig config, BrokerNode node) implements JoinRequests.Cluster {
    static final String DISABLED = "membership changes are disabled on this node: voter-changes is off";

    /// Returns the current node list. Until the first membership change, it holds the initial members at their
    /// configured addresses.
    @Override
    public NodeList nodes() {
        var list = node.nodeList();
        if (!list.isAsFormed()) return list;
        var addresses = config.memberAddresses().members();
        var members = new LinkedHashMap<NodeId, Address>();
        for (var member : config.node().members()) {
            var address = addresses.get(member.node());
            if (address != null) members.put(member.node(), address);
        }
        return NodeList.formed(members);
    }

    public boolean allowsChanges() {
        return config.changes().areAllowed();
    }

    /// Validates and submits the new node list on a virtual thread, because resolving host names may block.
    @Override
    public void change(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
        Thread.ofVirtual().name("node list").start(() -> {
            var why = allowsChanges() ? invalidAddress(next) : rejected(Reason.OTHER, DISABLED);
            why.ifPresentOrElse(whenKnown, () -> node.proposeNodes(next, whenKnown));
        });
    }

    private static Optional<CallOutcome<Applied>> rejected(Reason reason, String message) {
        return Optional.of(new CallOutcome.Rejected<>(reason, message));
    }

    private Optional<CallOutcome<Applied>> invalidAddress(NodeList next) {
        var known = nodes().nodes().stream().map(Listed::address).toList();
        try {
            for (var listed : next.nodes())
                if (!known.contains(listed.address())) config.memberAddresses().check(listed.node(), listed.address());
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return rejected(Reason.INVALID, String.valueOf(e.getMessage()));
        }
    }
}
