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

/// The cluster's nodes, and which of them are to vote in every shard, as far as this node knows that to be safe.
/// Components that communicate with other nodes are notified when nodes join or leave.
///
/// Readable from any thread; updated on the first shard's lane.
public final class KnownNodes {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodes.class);

    /// Time for the last messages to leave before the process ends.
    private static final long RESTART_DELAY_NANOS = Duration.ofMillis(100).toNanos();

    private final NodeConfig config;
    private final Environment environment;
    private final List<Runnable> listeners = new ArrayList<>();
    private final Map<Integer, VotersView> voters = new ConcurrentHashMap<>();
    private final Set<Integer> recovering = ConcurrentHashMap.newKeySet();
    private volatile Set<NodeId> formedWith = Set.of();
    /// The one that removed this node, if any did.
    private volatile Optional<NodeList> leftBy = Optional.empty();
    /// The last one that was written.
    private volatile NodeList stored = NodeList.AS_FORMED;
    /// Why this process can follow the cluster no more; empty if it can.
    private volatile String trouble = "";

    public KnownNodes(NodeConfig config, Environment environment) {
        this.config = config;
        this.environment = environment;
    }

    /// The nodes that are to vote in the shard with this number; none if they never changed.
    public WantedVoters of(int shard) {
        return new WantedVoters() {
            @Override
            public Set<NodeId> wanted() {
                return config.nodes().list().votersOf(shard);
            }

            @Override
            public boolean keeps(NodeId member) {
                return config.nodes().keeps(shard, member);
            }
        };
    }

    /// How the shard with this number stands. Without a leader its safe voters may not be the last word. On its lane.
    public void report(int shard, ReplicationView now) {
        if (now.leader().isPresent()) voters.put(shard, now.voters());
        else voters.remove(shard);
        if (now.recovery().isRestored()) recovering.remove(shard);
        else recovering.add(shard);
    }

    /// The intended voters of a shard that were left out of its forced recovery and do not vote again yet.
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

    /// True if every shard that clients know has a leader, and no other voters than the list wants.
    public boolean isFulfilled(NodeList list) {
        if (config.added().areMissed()) return false;
        return IntStream.range(0, config.shards().size())
                .filter(shard -> !config.added().isComing(shard))
                .allMatch(shard -> new VotersView(list.votersOf(shard), Set.of()).equals(voters.get(shard)));
    }

    /// Who voted when the cluster was formed; none if that is not known.
    public Set<NodeId> formedWith() {
        return formedWith;
    }

    /// Before the node starts: with those in its data directory. Then the network knows them, too.
    public void begin(Collection<NodeId> initialMembers) {
        formedWith = Set.copyOf(initialMembers);
        var list = config.nodes().list();
        stored = list;
        connect(NodeList.AS_FORMED, list);
    }

    /// `listener` is called on the first shard's lane when nodes join or leave. Call this before the node starts.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /// For people; empty while this node belongs to the cluster.
    public Optional<String> trouble() {
        return trouble.isEmpty() ? Optional.empty() : Optional.of(trouble);
    }

    /// True once this node has learned that exactly this list removed it. It receives nothing after that.
    public boolean hasLeftBy(NodeList list) {
        return leftBy.equals(Optional.of(list));
    }

    /// True if the next start will know that the cluster has this shard.
    public boolean isStored(String shard) {
        return stored.added().stream().anyMatch(added -> added.name().equals(shard));
    }

    /// Often the same.
    public void report(NodeList list) {
        var before = config.nodes().list();
        if (list.number() <= before.number() || !trouble.isEmpty()) return;
        if (!list.isPresent(config.self())) {
            reject("this node was removed from the cluster: stop it");
            leave(list);
            return;
        }
        remember(list);
        if (!list.continues(before)) {
            restartWith(list);
            return;
        }
        if (!goesOnFrom(list)) {
            reject("this node started with members that differ from the cluster's,"
                    + " and has now learned the correct ones: restart it");
            return;
        }
        config.nodes().become(list);
        LOG.info("nodes=\"{}\" node={}", list, config.self());
        // Who is connected finds that all else knows it already.
        listeners.forEach(Runnable::run);
        connect(before, list);
    }

    /// Passes the list on first: the next process will not know the nodes that only the abandoned list has.
    private void restartWith(NodeList list) {
        reject("a forced recovery has replaced this node's list of nodes: restarting");
        for (var member : config.memberIds())
            if (!member.equals(config.self())) NodeListExchange.send(environment.network(), member, list);
        var lane = environment.lanes().apply(config.shards().getFirst());
        lane.at(environment.clock().nanos() + RESTART_DELAY_NANOS, () -> {
            throw new NodesRenumberedException();
        });
    }

    /// The next start is rejected too. This node must not contact any member of the cluster, nor a node that was
    /// removed with it and asks to rejoin.
    private void leave(NodeList list) {
        leftBy = Optional.of(list);
        remember(list);
        var others = new TreeSet<>(config.memberIds());
        for (var listed : list.nodes()) others.add(listed.node());
        others.remove(config.self());
        others.forEach(environment.network()::dismiss);
    }

    private void reject(String why) {
        trouble = why;
        LOG.warn("node={} why=\"{}\"", config.self(), why);
    }

    /// False if this process gave a member another number, which nobody can change while it runs.
    private boolean goesOnFrom(NodeList list) {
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

    /// Otherwise the next start would begin with an older list and receive this one again.
    private void remember(NodeList list) {
        try {
            StoredNodes.write(environment.disk(), list);
            stored = list;
        } catch (IOException e) {
            LOG.warn("the node list could not be written why={}", e.toString());
        }
    }

    /// By number, because one that left may come again under its old name.
    private void connect(NodeList before, NodeList now) {
        var network = environment.network();
        for (int number = 0; number < now.nodes().size(); number++) {
            var listed = now.nodes().get(number);
            boolean isNew = number >= before.nodes().size();
            boolean isLeft = listed.role() == Role.LEFT;
            if (listed.node().equals(config.self())) continue;
            if (isLeft && (isNew || before.nodes().get(number).role() != Role.LEFT)) {
                NodeListExchange.send(network, listed.node(), now);
                network.dismiss(listed.node());
            } else if (!isLeft && isNew) {
                network.admit(listed.node(), listed.address());
            }
        }
    }
}
