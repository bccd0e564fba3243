// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The members of a shard. Identical on every member except for `self` and `directoryId`.
///
/// Each member has a number, which is never reused. In `raft` mode members are added and removed (`update`), so the
/// object is confined to its owner's lane. `initialMembers` holds the directory id that each member's data directory
/// was given when the cluster was bootstrapped; a directory with a different id (a wiped disk) may have forgotten a
/// promise and must first learn the other members' terms.
public final class Membership {
    /// The maximum number of members, limited because a term encodes a member number: `round * 1024 + number`.
    public static final int MAX_MEMBERS = TermNumbers.MEMBERS;

    /// Longest cluster id, node name or directory id, in UTF-8 bytes.
    public static final int MAX_NAME_BYTES = 128;

    private final String clusterId;
    private final NodeId self;
    private final String directoryId;
    private final SequencedMap<NodeId, String> initialMembers;
    private List<Optional<NodeId>> numbered;
    private Map<NodeId, Integer> numbers;
    private List<NodeId> members;
    private List<NodeId> others;
    private NodeId configuredLeader;

    private Membership(
            String clusterId,
            NodeId self,
            String directoryId,
            List<Optional<NodeId>> numbered,
            SequencedMap<NodeId, String> initialMembers,
            NodeId configuredLeader) {
        this.clusterId = clusterId;
        this.self = self;
        this.directoryId = directoryId;
        this.initialMembers = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(new TreeMap<>(initialMembers)));
        this.numbered = List.copyOf(numbered);
        this.numbers = numbers(numbered);
        this.members = present(numbered);
        this.others = without(self, members);
        this.configuredLeader = configuredLeader;
        check();
        checkName("cluster id", clusterId);
        checkName("incarnation", directoryId);
    }

    /// Creates a membership whose first member is the configured leader.
    public static Membership of(
            String clusterId,
            NodeId self,
            String directoryId,
            List<NodeId> members,
            SequencedMap<NodeId, String> initialMembers) {
        if (members.isEmpty()) throw new IllegalArgumentException("a broker name needs at least one member");
        return numbered(
                clusterId, self, directoryId, members.stream().map(Optional::of).toList(), initialMembers);
    }

    /// Creates a membership from a list that is indexed by member number, with empty entries for removed members.
    public static Membership numbered(
            String clusterId,
            NodeId self,
            String directoryId,
            List<Optional<NodeId>> numbered,
            SequencedMap<NodeId, String> initialMembers) {
        return new Membership(
                clusterId,
                self,
                directoryId,
                numbered,
                initialMembers,
                present(numbered).getFirst());
    }

    private static List<NodeId> present(List<Optional<NodeId>> numbered) {
        return numbered.stream().flatMap(Optional::stream).toList();
    }

    private static Map<NodeId, Integer> numbers(List<Optional<NodeId>> numbered) {
        var numbers = new HashMap<NodeId, Integer>();
        for (int number = 0; number < numbered.size(); number++)
            if (numbered.get(number).isPresent())
                numbers.put(numbered.get(number).get(), number);
        return numbers;
    }

    private static List<NodeId> without(NodeId one, List<NodeId> members) {
        return members.stream().filter(member -> !member.equals(one)).toList();
    }

    private void check() {
        if (numbered.size() > MAX_MEMBERS)
            throw new IllegalArgumentException(
                    "at most " + MAX_MEMBERS + " members are allowed, got " + numbered.size());
        if (new TreeSet<>(members).size() != members.size())
            throw new IllegalArgumentException("a member is listed twice: " + members);
        if (!members.contains(self)) throw new IllegalArgumentException(self + " is not one of the members " + members);
        if (!members.contains(configuredLeader))
            throw new IllegalArgumentException("leader " + configuredLeader + " is not one of the members " + members);
        for (var member : members) checkName("node name", member.name());
    }

    /// Returns a copy with a different configured leader, for use by another shard.
    public Membership ledBy(NodeId leader) {
        return new Membership(clusterId, self, directoryId, numbered, initialMembers, leader);
    }

    /// Returns a copy for a shard that was added to a running cluster. The copy has no initial members, because
    /// `Replication.bootstrap` sets such a shard's first voters. `directoryId` is the current id of this member's
    /// data directory.
    public Membership forAddedShard(String directoryId, NodeId leader) {
        return new Membership(clusterId, self, directoryId, numbered, Collections.emptySortedMap(), leader);
    }

    /// Updates the members and the preferred leader. New members may be added only at the end of the list, and this
    /// member must remain in it. Must be called on the lane (single-threaded executor) that owns this object.
    public void update(List<Optional<NodeId>> changed, NodeId leader) {
        numbered = List.copyOf(changed);
        numbers = numbers(changed);
        members = present(changed);
        others = without(self, members);
        configuredLeader = leader;
        check();
    }

    public String clusterId() {
        return clusterId;
    }

    public NodeId self() {
        return self;
    }

    public String directoryId() {
        return directoryId;
    }

    public SequencedMap<NodeId, String> initialMembers() {
        return initialMembers;
    }

    /// Returns the preferred leader.
    public NodeId configuredLeader() {
        return configuredLeader;
    }

    /// Returns all members, ordered by number.
    public List<NodeId> members() {
        return members;
    }

    /// Returns all members except this one, ordered by number.
    public List<NodeId> others() {
        return others;
    }

    /// Returns the member's number; -1 for an unknown or removed node.
    public int numberOf(NodeId member) {
        return numbers.getOrDefault(member, -1);
    }

    /// Returns the member with the given number; empty if there is none.
    public Optional<NodeId> member(int number) {
        return number < numbered.size() ? numbered.get(number) : Optional.empty();
    }

    /// Returns the node names indexed by member number, with empty strings for removed members.
    public List<String> names() {
        return numbered.stream()
                .map(member -> member.map(NodeId::name).orElse(""))
                .toList();
    }

    /// Returns the member that owns `term`. Each term number encodes the one member that may lead in it. Returns
    /// empty if the owner is this member or does not exist.
    public Optional<NodeId> openerAmongOthers(long term) {
        if (term <= 0) return Optional.empty();
        return member(TermNumbers.opener(term)).filter(opener -> !opener.equals(self));
    }

    /// Returns true if this member still has the data directory with which the cluster was bootstrapped.
    public boolean isInitialMember() {
        return directoryId.equals(initialMembers.get(self));
    }

    private static void checkName(String what, String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > MAX_NAME_BYTES)
            throw new IllegalArgumentException(
                    what + " must have 1 to " + MAX_NAME_BYTES + " bytes, has " + bytes + ": '" + name + "'");
    }
}
