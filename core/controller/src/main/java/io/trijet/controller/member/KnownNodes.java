// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.config.NodeList.Role;
import io.trijet.cluster.forming.StoredNodes;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.ReplicationView.VotersView;
import io.trijet.replication.WantedVoters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's view of the committed node list: the cluster's nodes, and the intended voters of every shard. Components
/// that communicate with other nodes are notified when nodes join or leave.
///
/// Readable from any thread; updated on the first shard's lane.
public final class KnownNodes {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodes.class);

    /// The delay before a restart, which lets the last messages be sent.
    private static final long RESTART_DELAY_NANOS = Duration.ofMillis(100).toNanos();

    private final NodeConfig config;
    private final Environment environment;
    private final List<Runnable> listeners = new ArrayList<>();
    private final Map<Integer, VotersView> voters = new ConcurrentHashMap<>();
    private final Set<Integer> recovering = ConcurrentHashMap.newKeySet();
    private volatile Set<NodeId> formedWith = Set.of();
    /// The node list that removed this node, if any.
    private volatile Optional<NodeList> leftBy = Optional.empty();
    /// The node list last written to disk.
    private volatile NodeList stored = NodeList.AS_FORMED;
    /// The reason why this process can no longer follow the cluster; normally empty.
    private volatile String trouble = "";

    public KnownNodes(NodeConfig config, Environment environment) {
        this.config = config;
        this.environment = environment;
    }

    /// Returns the intended voters of a shard. The set is empty if the membership has never changed.
    public WantedVoters of(int shard) {
        return new WantedVoters() {
            @Override
            public Set<NodeId> wanted() {
                return config.nodes().list().votersOf(shard);
            }

            @Override
            public boolean keeps(NodeId member) {
                return config.nodes().hasReplica(shard, member);
            }
        };
    }

    /// Records a shard's voters, and whether a forced recovery is in progress. Without a leader the voters are
    /// treated as unknown, because a membership change may be uncommitted. Called on that shard's lane.
    public void report(int shard, ReplicationView now) {
        if (now.leader().isPresent()) voters.put(shard, now.voters());
        else voters.remove(shard);
        if (now.recovery().isRestored()) recovering.remove(shard);
        else recovering.add(shard);
    }

    /// Returns the intended voters that were left out of a shard's forced recovery and have not yet become voters
    /// again.
    public Set<NodeId> givenUp() {
        var found = new TreeSet<NodeId>();
        for (int shard : recovering) {
            var now = voters.get(shard);
            if (now == null) continue;
            for (var node : config.nodes().list().votersOf(shard))
                if (!now.now().contains(node)) found.add(node);
        }
        return found;
    }

    /// Returns whether every shard that is visible to clients has a leader and exactly the voters that the list
    /// assigns.
    public boolean isFulfilled(NodeList list) {
        if (config.added().lacksAdvertisedShard()) return false;
        return IntStream.range(0, config.shards().size())
                .filter(shard -> !config.added().isComing(shard))
                .allMatch(shard -> new VotersView(list.votersOf(shard), Set.of()).equals(voters.get(shard)));
    }

    /// Returns the cluster's initial members, or an empty set if they are unknown.
    public Set<NodeId> formedWith() {
        return formedWith;
    }

    /// Initialises from the node list in the data directory, and registers its nodes with the network. Must be
    /// called before the node starts.
    public void begin(Collection<NodeId> initialMembers) {
        formedWith = Set.copyOf(initialMembers);
        var list = config.nodes().list();
        stored = list;
        connect(NodeList.AS_FORMED, list);
    }

    /// Adds a listener that runs on the first shard's lane whenever the node list changes. Must be called before
    /// the node starts.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /// Returns a human-readable reason why this node can no longer follow the cluster; normally empty.
    public Optional<String> trouble() {
        return trouble.isEmpty() ? Optional.empty() : Optional.of(trouble);
    }

    /// Returns true if the given node list is the one that removed this node from the cluster. A removed node is
    /// disconnected, so it receives no other confirmation.
    public boolean hasLeftBy(NodeList list) {
        return leftBy.equals(Optional.of(list));
    }

    /// Returns whether the node list on disk contains this added shard, so that it is known after a restart.
    public boolean isStored(String shard) {
        return stored.added().stream().anyMatch(added -> added.name().equals(shard));
    }

    /// Applies a committed node list if it is newer than the current one. Often called repeatedly with the same
    /// list.
    public void report(NodeList list) {
        var before = config.nodes().list();
        if (list.number() <= before.number() || !trouble.isEmpty()) return;
        if (!list.isPresent(config.self())) {
            reject("this node was removed from the cluster: stop it");
            leave(list);
            return;
        }
        persist(list);
        if (!list.continues(before)) {
            restartWith(list);
            return;
        }
        if (!hasSameNumbering(list)) {
            reject("this node started with members that differ from the cluster's,"
                    + " and has now learned the correct ones: restart it");
            return;
        }
        config.nodes().update(list);
        LOG.info("nodes=\"{}\" node={}", list, config.self());
        // Notify the listeners first, so that all components know a node before it connects.
        listeners.forEach(Runnable::run);
        connect(before, list);
    }

    /// Restarts the process, because a forced recovery has replaced the node list with an incompatible one. First
    /// sends the new list to all members of the old one, since some of them may be unknown after the restart.
    private void restartWith(NodeList list) {
        reject("a forced recovery has replaced this node's list of nodes: restarting");
        for (var member : config.memberIds())
            if (!member.equals(config.self()))
                NodeListExchange.channelIn(environment).send(member, list);
        var lane = environment.lanes().apply(config.shards().getFirst());
        lane.at(environment.clock().nanos() + RESTART_DELAY_NANOS, () -> {
            throw new NodesRenumberedException();
        });
    }

    /// Handles this node's removal from the cluster. Saves the list, so that the node refuses to start again. Then
    /// disconnects from all nodes, including other removed ones, which might ask it to let them rejoin.
    private void leave(NodeList list) {
        leftBy = Optional.of(list);
        persist(list);
        var others = new TreeSet<>(config.memberIds());
        for (var listed : list.nodes()) others.add(listed.node());
        others.remove(config.self());
        others.forEach(environment.network()::dismiss);
    }

    private void reject(String why) {
        trouble = why;
        LOG.warn("node={} why=\"{}\"", config.self(), why);
    }

    /// Returns whether the list numbers the members as this process does. Numbers cannot change while it runs.
    private boolean hasSameNumbering(NodeList list) {
        var numbered = config.nodes().numbered();
        for (int number = 0; number < numbered.size(); number++) {
            var own = numbered.get(number);
            if (own.isEmpty()) continue;
            boolean isSame = number < list.nodes().size()
                    && list.nodes().get(number).node().equals(own.get());
            if (!isSame) return false;
        }
        return true;
    }

    /// Saves the list to disk. A failure is only logged, because the node would receive the list again after a
    /// restart.
    private void persist(NodeList list) {
        try {
            StoredNodes.write(environment.disk(), list);
            stored = list;
        } catch (IOException e) {
            LOG.warn("the node list could not be written why={}", e.toString());
        }
    }

    /// Admits added nodes to the network, and disconnects removed ones. Compares nodes by number, because a removed
    /// node may rejoin under its old name.
    private void connect(NodeList before, NodeList now) {
        var network = environment.network();
        for (int number = 0; number < now.nodes().size(); number++) {
            var listed = now.nodes().get(number);
            boolean isNew = number >= before.nodes().size();
            boolean isLeft = listed.role() == Role.LEFT;
            if (listed.node().equals(config.self())) continue;
            if (isLeft && (isNew || before.nodes().get(number).role() != Role.LEFT)) {
                NodeListExchange.channelIn(environment).send(listed.node(), now);
                network.dismiss(listed.node());
            } else if (!isLeft && isNew) {
                network.admit(listed.node(), listed.address());
            }
        }
    }
}
