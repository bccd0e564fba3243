// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.consensus.MemberSet;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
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
    /// Nobody ever changed it: the nodes are those that the cluster was formed with.
    public static final NodeList AS_FORMED = new NodeList(0, List.of(), List.of(), Placement.EVERYWHERE);

    /// Of its text, which members send each other in one message, or in one field of a request.
    public static final int MAX_CHARS = 30_000;

    /// The lists of generation `n` of the first shard are numbered from `n` times this.
    public static final long NUMBERS_PER_GENERATION = 1_000_000;

    public NodeList {
        nodes = List.copyOf(nodes);
        added = List.copyOf(added);
    }

    /// A node votes in every shard that it replicates (`VOTER`), only holds replicas (`LEARNER`), was down for so
    /// long that other nodes hold its replicas (`AWAY`), leaves as soon as its vote is not needed (`LEAVING`), or
    /// is no longer part of the cluster (`LEFT`).
    public enum Role {
        VOTER,
        LEARNER,
        AWAY,
        LEAVING,
        LEFT
    }

    /// `address` is that for the other members. Machines of one `rack` fail together; empty if that is not known.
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

        /// Why no rack can be called so; empty if one can.
        public static Optional<String> faultOfRack(String rack) {
            return rack.matches("[A-Za-z0-9._-]{0," + MAX_RACK_CHARS + "}")
                    ? Optional.empty()
                    : Optional.of("a rack name can have at most " + MAX_RACK_CHARS
                            + " letters, digits, dots, _ and -, was '" + rack + "'");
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

    /// The number of the first shard's generation that logged this list; 0 before any forced recovery.
    public long generation() {
        return number / NUMBERS_PER_GENERATION;
    }

    /// True if every node of `earlier` has the same number here, and no removal is undone. Only a forced recovery
    /// produces a later list for which this is false.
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

    /// Those with this role.
    public Set<NodeId> with(Role role) {
        var found = new TreeSet<NodeId>();
        for (var listed : nodes) if (listed.role() == role) found.add(listed.node());
        return found;
    }

    /// Those that have left, and have not come again under their old name.
    public Set<NodeId> gone() {
        var gone = with(Role.LEFT);
        for (var listed : present()) gone.remove(listed.node());
        return gone;
    }

    /// Those that have not left.
    public List<Listed> present() {
        return nodes.stream().filter(listed -> listed.role() != Role.LEFT).toList();
    }

    public boolean isPresent(NodeId node) {
        return present().stream().anyMatch(listed -> listed.node().equals(node));
    }

    /// The list that a cluster begins with once its nodes change: all vote. By number.
    public static NodeList formed(SequencedMap<NodeId, Address> members) {
        var nodes = new ArrayList<Listed>();
        members.forEach((node, address) -> nodes.add(new Listed(node, address, Role.VOTER)));
        return new NodeList(0, nodes, List.of(), Placement.EVERYWHERE);
    }

    /// The next one: nobody but `voters` votes, `coming` are new, `leaving` are no part of the cluster any more.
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

    /// The next one, in which a node has another role.
    public NodeList with(NodeId node, Role role) {
        var next = nodes.stream()
                .map(listed -> listed.node().equals(node) && listed.role() != Role.LEFT ? listed.as(role) : listed)
                .toList();
        return new NodeList(number + 1, next, added, placement).fitted();
    }

    /// The same, and these leave once they have stopped voting. Those that are to vote stay.
    public NodeList withLeaving(Set<NodeId> leaving) {
        var next = new ArrayList<Listed>();
        for (var listed : nodes) {
            boolean isFree = listed.role() != Role.VOTER && listed.role() != Role.LEFT;
            next.add(isFree && leaving.contains(listed.node()) ? listed.as(Role.LEAVING) : listed);
        }
        return new NodeList(number, next, added, placement);
    }

    /// The same with these nodes in these racks.
    public NodeList withRacks(Map<NodeId, String> racks) {
        var next = nodes.stream()
                .map(listed -> listed.in(racks.getOrDefault(listed.node(), listed.rack())))
                .toList();
        return new NodeList(number, next, added, placement).fitted();
    }

    /// This list with the given replication factor for the given number of shards; 0 means a replica on every node.
    public NodeList withReplicationFactor(int replicationFactor, int shards) {
        boolean isSame = replicationFactor == placement.replicationFactor();
        return new NodeList(number, nodes, added, isSame ? placement : placement.with(replicationFactor, shards))
                .fitted();
    }

    /// The next one, in which each of these shards, which one of the two nodes keeps, is kept by the other. Empty if
    /// the next change would take that back, for the racks or because a node keeps many more shards than another.
    public Optional<NodeList> exchanged(NodeId one, NodeId other, List<Integer> shards) {
        var moved = placement.toggled(shards, numberOf(one), numberOf(other));
        var next = new NodeList(number + 1, nodes, added, moved);
        return Optional.of(next).filter(next.fitted()::equals);
    }

    /// The next one, with a shard more.
    public NodeList withShard(String name) {
        return withShards(List.of(name));
    }

    /// The next one, with these shards more.
    public NodeList withShards(List<String> names) {
        var next = new ArrayList<>(added);
        var placed = placement;
        for (var name : names) {
            next.add(AddedShard.coming(name));
            placed = placed.withOneMore();
        }
        return new NodeList(number + 1, nodes, next, placed).fitted();
    }

    /// The next one, in which these have founded the shards that had no founders.
    public NodeList foundedBy(SortedMap<Integer, String> founders) {
        var next = added.stream()
                .map(shard ->
                        shard.founders().isEmpty() ? new AddedShard(shard.name(), shard.stage(), founders) : shard)
                .toList();
        return new NodeList(number + 1, nodes, next, placement);
    }

    /// The next one, in which the shards of one stage have come to another.
    public NodeList with(AddedShard.Stage before, AddedShard.Stage after) {
        var next = added.stream()
                .map(shard -> shard.stage() == before ? shard.as(after) : shard)
                .toList();
        return new NodeList(number + 1, nodes, next, placement);
    }

    /// The names of the shards that have this stage.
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

    /// Whether each of so many shards is where it should be.
    public boolean isPlaced(int shards) {
        return placement.fits(voters(), shards);
    }

    private MemberSet voters() {
        return MemberSet.of(
                IntStream.range(0, nodes.size()).filter(i -> nodes.get(i).role() == Role.VOTER));
    }

    /// Those that are to vote in the shard.
    public Set<NodeId> votersOf(int shard) {
        var found = new TreeSet<NodeId>();
        for (int i = 0; i < nodes.size(); i++)
            if (nodes.get(i).role() == Role.VOTER && placement.keeps(shard, i) && placement.votes(shard, i))
                found.add(nodes.get(i).node());
        return found;
    }

    /// Empty if it has none.
    public String rackOf(NodeId node) {
        int number = numberOf(node);
        return number < 0 ? "" : nodes.get(number).rack();
    }

    /// Whether the node is to have the messages of the shard.
    public boolean keeps(int shard, NodeId node) {
        int number = placement.replicationFactor() == 0 ? -1 : numberOf(node);
        return number < 0 || placement.keeps(shard, number);
    }

    /// The same, and the node is not one that follows the shard without a vote because others are enough.
    boolean mayLead(int shard, NodeId node) {
        int number = placement.replicationFactor() == 0 ? -1 : numberOf(node);
        return number < 0 || (placement.keeps(shard, number) && placement.votes(shard, number));
    }

    /// -1 for a stranger.
    private int numberOf(NodeId node) {
        for (int i = nodes.size() - 1; i >= 0; i--) if (nodes.get(i).node().equals(node)) return i;
        return -1;
    }

    private static Role role(NodeId node, Set<NodeId> voters) {
        return voters.contains(node) ? Role.VOTER : Role.LEARNER;
    }

    /// An `IllegalArgumentException` says what is wrong with the text.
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
