// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Listed;
import io.trijet.config.ServerConfig;
import io.trijet.controller.member.JoinRequests;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Consumer;

/// The cluster's node list as offered for membership changes, to operators over HTTP and to new nodes that request to
/// join. Reports when this node's configuration forbids such changes.
public record ListedNodes(ServerConfig config, BrokerNode node) implements JoinRequests.Cluster {
    /// While nobody has changed them, those that the cluster was formed with, at the addresses that are configured.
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

    /// Why nobody changes the nodes by this one; empty if that is allowed.
    public Optional<String> rejection() {
        return config.changes().areAllowed()
                ? Optional.empty()
                : Optional.of("membership changes are disabled on this node: voter-changes is off");
    }

    /// Host names may have to be looked up.
    @Override
    public void change(NodeList next, Consumer<Optional<String>> rejection) {
        Thread.ofVirtual().name("node list").start(() -> {
            var why = rejection().or(() -> fault(next));
            if (why.isPresent()) rejection.accept(why);
            else node.changeNodes(next, rejection);
        });
    }

    private Optional<String> fault(NodeList next) {
        var known = nodes().nodes().stream().map(Listed::address).toList();
        try {
            for (var listed : next.nodes())
                if (!known.contains(listed.address())) config.memberAddresses().check(listed.node(), listed.address());
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
