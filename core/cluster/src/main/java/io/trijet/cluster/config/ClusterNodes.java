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

    /// `numbered` has also those that have left.
    private record Known(NodeList list, List<Member> numbered, List<Member> present) {}

    public ClusterNodes(List<Member> configured) {
        this.configured = List.copyOf(configured);
        known = new Known(NodeList.AS_FORMED, this.configured, this.configured);
    }

    /// An older list, or the same, changes nothing.
    public void become(NodeList list) {
        if (list.number() <= known.list().number()) return;
        var numbered = list.nodes().stream().map(this::member).toList();
        var present = new ArrayList<Member>();
        for (int number = 0; number < numbered.size(); number++)
            if (list.nodes().get(number).role() != NodeList.Role.LEFT) present.add(numbered.get(number));
        known = new Known(list, numbered, List.copyOf(present));
    }

    /// A machine that moved has its new address in the configuration. All others are taken to have the usual ports.
    private Member member(NodeList.Listed listed) {
        for (var member : configured) if (member.node().equals(listed.node())) return member;
        var address = listed.address();
        int nameServer = configured.getFirst().nameServer().port();
        return new Member(
                listed.node(),
                new Address(address.host(), Math.max(0, address.port() - 1)),
                new Address(address.host(), nameServer));
    }

    /// The most recently received list.
    public NodeList list() {
        return known.list();
    }

    /// Whether the node is to have the messages of the shard with this number.
    public boolean keeps(int shard, NodeId node) {
        return known.list().keeps(shard, node);
    }

    /// Whether the node keeps the shard, and is not one of those that follow it without a vote for good.
    boolean mayLead(int shard, NodeId node) {
        return known.list().mayLead(shard, node);
    }

    /// Those that have not left, in the order of their numbers.
    public List<Member> present() {
        return known.present();
    }

    /// Those that were configured, whatever has become of them.
    List<Member> configured() {
        return configured;
    }

    /// Also one that has left: somebody may still speak of it.
    Optional<Member> find(NodeId node) {
        return known.numbered().reversed().stream()
                .filter(member -> member.node().equals(node))
                .findFirst();
    }

    /// -1 for a stranger.
    int numberOf(NodeId node) {
        var numbered = known.numbered();
        for (int number = numbered.size() - 1; number >= 0; number--)
            if (numbered.get(number).node().equals(node)) return number;
        return -1;
    }

    /// By number, without those that have left.
    public List<Optional<NodeId>> numbered() {
        var now = known;
        if (now.list().isAsFormed())
            return now.numbered().stream().map(Member::node).map(Optional::of).toList();
        return now.list().nodes().stream()
                .map(listed -> Optional.of(listed.node()).filter(_ -> listed.role() != NodeList.Role.LEFT))
                .toList();
    }
}
