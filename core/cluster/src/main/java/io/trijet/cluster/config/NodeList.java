// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.consensus.MemberSet;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.text.InvalidValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The nodes of a cluster as recorded in its log once they have changed, ordered by node number; numbers are never
/// reused. `number` counts the changes; list 0 is that of a cluster that was never changed, and is empty.
///
/// `added` are the shards added since the cluster was formed, ordered by number; their numbers follow those of the
/// original shards.
///
/// The text form, in a file and between nodes, is space-separated: the number, `role/rack,host:port,name` for each
/// node, the added shards, and the `placement` unless every node replicates every shard.
public record NodeList(int number, List<Listed> nodes, List<AddedShard> added, Placement placement) {
    /// The list of a cluster that still has its initial members and has never been changed.
    public static final NodeList AS_FORMED = new NodeList(0, List.of(), List.of(), Placement.EVERYWHERE);

    /// The maximum length of the text form, which must fit in one inter-node message or one request field.
    public static final int MAX_CHARS = 30_000;

    /// The size of the range of list version numbers between two forced recoveries of the first shard. After the
    /// `n`th recovery, versions start at `n` times this value.
    public static final long NUMBERS_PER_GENERATION = 1_000_000;

    public NodeList {
        nodes = List.copyOf(nodes);
        added = List.copyOf(added);
    }

    /// A node's role. A `VOTER` holds replicas and may vote, and a `LEARNER` does not vote. An `AWAY` node was down
    /// for so long that its replicas were moved to other nodes. A `LEAVING` node is removed, and becomes `LEFT`,
    /// once its vote is no longer needed.
    public enum Role {
        VOTER,
        LEARNER,
        AWAY,
        LEAVING,
        LEFT
    }

    /// One node of the list. `address` is its inter-node address. `rack` is its failure domain, or empty if
    /// unknown.
    public record Listed(NodeId node, Address address, Role role, String rack) {
        public static final int MAX_RACK_CHARS = 60;

        Listed(NodeId node, Address address, Role role) {
            this(node, address, role, "");
        }

        public Listed as(Role other) {
            return new Listed(node, address, other, rack);
        }

        Listed in(String otherRack) {
            return new Listed(node, address, role, otherRack);
        }

        /// Validates a rack name. Returns empty if it is valid.
        public static Optional<InvalidValue> rackNameError(String rack) {
            return rack.matches("[A-Za-z0-9._-]{0," + MAX_RACK_CHARS + "}")
                    ? Optional.empty()
                    : Optional.of(new InvalidValue("a rack name can have at most " + MAX_RACK_CHARS
                            + " letters, digits, dots, _ and -, was '" + rack + "'"));
        }

        private static Listed parse(String text) {
            var parts = text.split(",", 3);
            if (parts.length < 3 || parts[2].isEmpty())
                throw new IllegalArgumentException("expected role,host:port,name, was '" + text + "'");
            var place = parts[0].split("/", 2);
            return new Listed(
                    new NodeId(parts[2]),
                    Address.parse(parts[1]),
                    Role.valueOf(place[0].toUpperCase(Locale.ROOT)),
                    place.length > 1 ? place[1] : "");
        }

        @Override
        public String toString() {
            var place = rack.isEmpty() ? "" : "/" + rack;
            return role.name().toLowerCase(Locale.ROOT) + place + "," + address + "," + node;
        }
    }

    public boolean isAsFormed() {
        return number == 0;
    }

    /// Returns the sequence number of the last forced recovery of the first shard before this list was written, or
    /// 0 if there was none.
    public long generation() {
        return number / NUMBERS_PER_GENERATION;
    }

    /// Returns whether this list is consistent with an earlier one: all nodes keep their numbers, and removed nodes
    /// stay removed. Only a forced recovery can break this.
    public boolean continues(NodeList earlier) {
        if (nodes.size() < earlier.nodes.size()) return false;
        for (int i = 0; i < earlier.nodes.size(); i++) {
            var before = earlier.nodes.get(i);
            var now = nodes.get(i);
            if (!now.node().equals(before.node())) return false;
            if (before.role() == Role.LEFT && now.role() != Role.LEFT) return false;
        }
        return true;
    }

    /// Returns the nodes that have this role.
    public Set<NodeId> with(Role role) {
        var found = new TreeSet<NodeId>();
        for (var listed : nodes) if (listed.role() == role) found.add(listed.node());
        return found;
    }

    /// Returns the nodes that have left and have not rejoined under the same name.
    public Set<NodeId> gone() {
        var gone = with(Role.LEFT);
        for (var listed : present()) gone.remove(listed.node());
        return gone;
    }

    /// Returns the nodes that have not left.
    public List<Listed> present() {
        return nodes.stream().filter(listed -> listed.role() != Role.LEFT).toList();
    }

    public boolean isPresent(NodeId node) {
        return present().stream().anyMatch(listed -> listed.node().equals(node));
    }

    /// Returns the base list for a cluster's first membership change, in which all `members` are voters. They must
    /// be ordered by node number.
    public static NodeList formed(SequencedMap<NodeId, Address> members) {
        var nodes = new ArrayList<Listed>();
        members.forEach((node, address) -> nodes.add(new Listed(node, address, Role.VOTER)));
        return new NodeList(0, nodes, List.of(), Placement.EVERYWHERE);
    }

    /// Returns the next version of the list, with the given set of voters. The nodes in `coming` are added, and
    /// those in `leaving` are marked as having left.
    public NodeList after(Set<NodeId> voters, SortedMap<NodeId, Address> coming, Set<NodeId> leaving) {
        var next = new ArrayList<Listed>();
        for (var listed : nodes) {
            boolean isGone = listed.role() == Role.LEFT || leaving.contains(listed.node());
            boolean isOut = listed.role() == Role.AWAY || listed.role() == Role.LEAVING;
            boolean staysOut = isOut && !voters.contains(listed.node());
            next.add(isGone ? listed.as(Role.LEFT) : staysOut ? listed : listed.as(role(listed.node(), voters)));
        }
        coming.forEach((node, address) -> next.add(new Listed(node, address, role(node, voters))));
        return new NodeList(number + 1, next, added, placement).fitted();
    }

    /// Returns the next version of the list, in which `node` has the given role.
    public NodeList with(NodeId node, Role role) {
        var next = nodes.stream()
                .map(listed -> listed.node().equals(node) && listed.role() != Role.LEFT ? listed.as(role) : listed)
                .toList();
        return new NodeList(number + 1, next, added, placement).fitted();
    }

    /// Returns a copy in which the given nodes are marked `LEAVING`, so that they leave once they have stopped
    /// voting. Nodes with the role `VOTER` are unchanged.
    public NodeList withLeaving(Set<NodeId> leaving) {
        var next = new ArrayList<Listed>();
        for (var listed : nodes) {
            boolean isFree = listed.role() != Role.VOTER && listed.role() != Role.LEFT;
            next.add(isFree && leaving.contains(listed.node()) ? listed.as(Role.LEAVING) : listed);
        }
        return new NodeList(number, next, added, placement);
    }

    /// Returns a copy in which the given nodes are assigned to the given racks.
    public NodeList withRacks(Map<NodeId, String> racks) {
        var next = nodes.stream()
                .map(listed -> listed.in(racks.getOrDefault(listed.node(), listed.rack())))
                .toList();
        return new NodeList(number, next, added, placement).fitted();
    }

    /// Returns a copy with the given replication factor for the given number of shards; 0 means a replica on every
    /// node.
    public NodeList withReplicationFactor(int replicationFactor, int shards) {
        boolean isSame = replicationFactor == placement.replicationFactor();
        return new NodeList(number, nodes, added, isSame ? placement : placement.with(replicationFactor, shards))
                .fitted();
    }

    /// Returns the next version of the list, in which two nodes exchange replicas: for each given shard, the node
    /// that has a replica passes it to the other. Returns empty if automatic balancing across racks and nodes would
    /// undo this.
    public Optional<NodeList> exchanged(NodeId one, NodeId other, List<Integer> shards) {
        var moved = placement.toggled(shards, numberOf(one), numberOf(other));
        var next = new NodeList(number + 1, nodes, added, moved);
        return Optional.of(next).filter(next.fitted()::equals);
    }

    /// Returns the next version of the list, with one shard added.
    public NodeList withShard(String name) {
        return withShards(List.of(name));
    }

    /// Returns the next version of the list, with the given shards added.
    public NodeList withShards(List<String> names) {
        var next = new ArrayList<>(added);
        var placed = placement;
        for (var name : names) {
            next.add(AddedShard.coming(name));
            placed = placed.withOneMore();
        }
        return new NodeList(number + 1, nodes, next, placed).fitted();
    }

    /// Returns the next version of the list, in which `initialVoters` become the initial voters of each added shard
    /// that has none yet.
    public NodeList withInitialVoters(SortedMap<Integer, String> initialVoters) {
        var next = added.stream()
                .map(shard -> shard.initialVoters().isEmpty()
                        ? new AddedShard(shard.name(), shard.stage(), initialVoters)
                        : shard)
                .toList();
        return new NodeList(number + 1, nodes, next, placement);
    }

    /// Returns the next version of the list, in which all added shards in one stage, `before`, advance to another,
    /// `after`.
    public NodeList with(AddedShard.Stage before, AddedShard.Stage after) {
        var next = added.stream()
                .map(shard -> shard.stage() == before ? shard.as(after) : shard)
                .toList();
        return new NodeList(number + 1, nodes, next, placement);
    }

    /// Returns the names of the added shards in this stage.
    public List<String> shards(AddedShard.Stage stage) {
        return added.stream()
                .filter(shard -> shard.stage() == stage)
                .map(AddedShard::name)
                .toList();
    }

    private NodeList fitted() {
        var racks = nodes.stream().map(Listed::rack).toList();
        return new NodeList(number, nodes, added, placement.fittedTo(voters(), racks));
    }

    /// Returns whether the replica placement is valid for the current voters and the given number of shards.
    public boolean isPlaced(int shards) {
        return placement.fits(voters(), shards);
    }

    private MemberSet voters() {
        return MemberSet.of(
                IntStream.range(0, nodes.size()).filter(i -> nodes.get(i).role() == Role.VOTER));
    }

    /// Returns the nodes assigned as the shard's voters.
    public Set<NodeId> votersOf(int shard) {
        var found = new TreeSet<NodeId>();
        for (int i = 0; i < nodes.size(); i++)
            if (nodes.get(i).role() == Role.VOTER && placement.hasReplica(shard, i) && placement.votes(shard, i))
                found.add(nodes.get(i).node());
        return found;
    }

    /// Returns the node's rack, or an empty string if it has none.
    public String rackOf(NodeId node) {
        int number = numberOf(node);
        return number < 0 ? "" : nodes.get(number).rack();
    }

    /// Returns whether the node is assigned a replica of the shard.
    public boolean hasReplica(int shard, NodeId node) {
        int number = placement.replicationFactor() == 0 ? -1 : numberOf(node);
        return number < 0 || placement.hasReplica(shard, number);
    }

    /// Returns whether the placement gives the node both a replica and a vote in the shard. A replica has no vote
    /// if the shard has enough other voters.
    boolean mayLead(int shard, NodeId node) {
        int number = placement.replicationFactor() == 0 ? -1 : numberOf(node);
        return number < 0 || (placement.hasReplica(shard, number) && placement.votes(shard, number));
    }

    /// Returns the node's number, or -1 if the node is not listed.
    private int numberOf(NodeId node) {
        for (int i = nodes.size() - 1; i >= 0; i--) if (nodes.get(i).node().equals(node)) return i;
        return -1;
    }

    private static Role role(NodeId node, Set<NodeId> voters) {
        return voters.contains(node) ? Role.VOTER : Role.LEARNER;
    }

    /// Parses the text form. Throws `IllegalArgumentException` if the text is malformed.
    public static NodeList parse(String text) {
        var words = text.strip().split(" ", -1);
        var nodes = new ArrayList<Listed>();
        boolean isPlaced = words[words.length - 1].startsWith(Placement.PREFIX);
        int end = isPlaced ? words.length - 1 : words.length;
        var added = new ArrayList<AddedShard>();
        for (int i = 1; i < end; i++) {
            if (words[i].startsWith(AddedShard.PREFIX)) added.add(AddedShard.parse(words[i]));
            else nodes.add(Listed.parse(words[i]));
        }
        var placement = isPlaced ? Placement.parse(words[end]) : Placement.EVERYWHERE;
        return new NodeList(Integer.parseInt(words[0]), nodes, added, placement);
    }

    @Override
    public String toString() {
        var text = new StringBuilder().append(number);
        for (var listed : nodes) text.append(' ').append(listed);
        for (var shard : added) text.append(' ').append(shard);
        if (placement.replicationFactor() > 0) text.append(' ').append(placement);
        return text.toString();
    }
}
