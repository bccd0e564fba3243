// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.cluster.config.NodeConfig.Member;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The current nodes of this node's cluster: the configured ones, until it receives a node list.
///
/// Readable from any thread. Updated before the node starts, and afterwards on the first shard's lane.
public final class ClusterNodes {
    private final List<Member> configured;
    private volatile Known known;

    /// A node list with its members' addresses. `numbered` has all nodes, indexed by node number; `present` omits
    /// those that have left.
    private record Known(NodeList list, List<Member> numbered, List<Member> present) {}

    public ClusterNodes(List<Member> configured) {
        this.configured = List.copyOf(configured);
        known = new Known(NodeList.AS_FORMED, this.configured, this.configured);
    }

    /// Adopts `list` if it is newer than the current node list.
    public void update(NodeList list) {
        if (list.number() <= known.list().number()) return;
        var numbered = list.nodes().stream().map(this::member).toList();
        var present = new ArrayList<Member>();
        for (int number = 0; number < numbered.size(); number++)
            if (list.nodes().get(number).role() != NodeList.Role.LEFT) present.add(numbered.get(number));
        known = new Known(list, numbered, List.copyOf(present));
    }

    /// Resolves a listed node's addresses. The configuration takes precedence, because it has the new address of a
    /// machine that moved. Other nodes are assumed to use the standard port layout.
    private Member member(NodeList.Listed listed) {
        for (var member : configured) if (member.node().equals(listed.node())) return member;
        var address = listed.address();
        int nameServer = configured.getFirst().nameServer().port();
        return new Member(
                listed.node(),
                new Address(address.host(), Math.max(0, address.port() - 1)),
                new Address(address.host(), nameServer));
    }

    /// Returns the most recently received node list.
    public NodeList list() {
        return known.list();
    }

    /// Returns whether the node is assigned a replica of the shard.
    public boolean hasReplica(int shard, NodeId node) {
        return known.list().hasReplica(shard, node);
    }

    /// Returns whether the replica placement lets the node lead the shard, by giving it both a replica and a vote.
    boolean mayLead(int shard, NodeId node) {
        return known.list().mayLead(shard, node);
    }

    /// Returns the members that have not left, ordered by node number.
    public List<Member> present() {
        return known.present();
    }

    /// Returns the members in the configuration file, regardless of later membership changes.
    List<Member> configured() {
        return configured;
    }

    /// Looks up a member. Also finds nodes that have left, because references to them may remain.
    Optional<Member> find(NodeId node) {
        return known.numbered().reversed().stream()
                .filter(member -> member.node().equals(node))
                .findFirst();
    }

    /// Returns the node's number, or -1 if the node is unknown.
    int numberOf(NodeId node) {
        var numbered = known.numbered();
        for (int number = numbered.size() - 1; number >= 0; number--)
            if (numbered.get(number).node().equals(node)) return number;
        return -1;
    }

    /// Returns the nodes indexed by number, with an empty entry for each node that has left.
    public List<Optional<NodeId>> numbered() {
        var now = known;
        if (now.list().isAsFormed())
            return now.numbered().stream().map(Member::node).map(Optional::of).toList();
        return now.list().nodes().stream()
                .map(listed -> Optional.of(listed.node()).filter(_ -> listed.role() != NodeList.Role.LEFT))
                .toList();
    }
}
