// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.controller.member.JoinRequests;
import io.trijet.controller.member.NodesRenumberedException;
import io.trijet.environment.Address;
import io.trijet.environment.CachedReads;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.shard.view.NodeView;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.SimulatedLane;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Production broker nodes on simulated machines, formatted as one cluster, with a watchdog that restarts
/// them.
final class SimulatedCluster {
    /// The first shard, which always exists and has the state of the whole cluster.
    static final String SHARD = "broker-a";
    static final String CLUSTER = "trijet";
    static final int PORT = 10_911;

    private static final List<String> SHARDS = List.of(SHARD, "broker-b", "broker-c");
    private static final long RESTART_NANOS = 1_000 * RunPlan.MILLI;

    private final World world;
    private final RunPlan plan;
    private final ConfigurationFiles files;
    private final SimulatedNetwork network;
    private final ClusterSite site;
    private final DrawnSizes sizes;
    private final List<SimulatedMember> members;
    private final Consumer<Violation> violated;
    private final Situations situations;

    SimulatedCluster(World world, RunPlan plan, Situations situations, Consumer<Violation> violated) {
        this(
                world,
                plan,
                new ClusterSite('n', "simulated-" + world.seed(), SharedArchive.draw(world, plan, violated)),
                new DrawnSizes(world, plan.faults(), plan.onlySizes()),
                situations,
                violated);
    }

    private SimulatedCluster(
            World world,
            RunPlan plan,
            ClusterSite site,
            DrawnSizes sizes,
            Situations situations,
            Consumer<Violation> violated) {
        this.site = site;
        this.sizes = sizes;
        this.world = world;
        this.plan = plan;
        files = new ConfigurationFiles(world, plan, sizes);
        this.situations = situations;
        this.violated = violated;
        network = new SimulatedNetwork(world);
        network.brokenByCut(world.random("cuts").nextDouble());
        var clocks = world.random("clocks");
        // The read speed ranges from a page cache at 1 GB/s to a network disk at 8 MB/s.
        long readNanosPerKib = 1_000L << world.random("reading").nextInt(8);
        var machines = new ArrayList<SimulatedMember>();
        for (int number = 0; number < plan.nodes(); number++) {
            var id = site.node(number);
            // Over days, NTP cancels a clock's drift.
            boolean drifts = !plan.faults().contains(Fault.DAYS);
            var clock = new VirtualClock(world, clocks.nextLong(1L << 40), drifts ? clocks.nextLong(400) - 200 : 0);
            boolean isWrong = plan.faults().contains(Fault.WRONG_CLOCK) && number < WrongClocks.max(plan);
            if (isWrong) WrongClocks.set(clock, world.random("wrong clock " + number));
            var machine = new SimulatedNode(world, network, id, clock);
            machine.disk().fsyncTakes(20_000L << clocks.nextInt(4), 200_000L << clocks.nextInt(5));
            machine.disk().readTakes(readNanosPerKib);
            if (plan.faults().contains(Fault.COLD_DISK)) new ColdDisk(world, machine, situations, violated).start();
            if (plan.faults().contains(Fault.SMALL_DISKS))
                machine.disk().capacity(SmallDisks.capacityBytes(world, number));
            machine.tuning(sizes.tuning(id));
            machine.laneCapacity((int) sizes.limit(id, "lane-limit", 16, SimulatedLane.DEFAULT_CAPACITY));
            if (plan.faults().contains(Fault.LOOPS))
                machine.loops(2 + world.random("loops of " + id).nextInt(5));
            if (plan.faults().contains(Fault.SMALL_HEAPS)) machine.heap(MemoryPressure.heapBytes(world, id));
            site.archive()
                    .ifPresent(archive ->
                            machine.archive(archive.of(String.valueOf(site.letter()), SharedArchive.grace(plan))));
            var member = new SimulatedMember(world, machine, () -> config(id), this::joinView, this::ended);
            member.isAbsent(number >= plan.initialMembers());
            machines.add(member);
        }
        members = List.copyOf(machines);
    }

    /// Creates another cluster in the same run, with its own machines and network and the same archive.
    SimulatedCluster another(char letter, String clusterId, RunPlan otherPlan) {
        return new SimulatedCluster(
                world, otherPlan, new ClusterSite(letter, clusterId, site.archive()), sizes, situations, violated);
    }

    DrawnSizes sizes() {
        return sizes;
    }

    String clusterId() {
        return site.clusterId();
    }

    Optional<SimulatedArchive> archive() {
        return site.archive().map(SharedArchive::storage);
    }

    /// Degrades the links between members to the quality that the plan specifies.
    void degradeLinks() {
        for (var one : members)
            for (var other : members)
                if (one != other)
                    network.quality(one.id(), other.id(), plan.intensity().members());
    }

    /// Formats every machine's disk as an initial member of the cluster, as `trijet up` does.
    void format() throws IOException {
        var directoryIds = new ArrayList<String>();
        for (var member : members) {
            var environment = member.machine().start();
            member.machine()
                    .lane(SHARD)
                    .run(() -> directoryIds.add(orFail(() -> BrokerNode.format(member.config(), environment))));
        }
        form(directoryIds);
    }

    /// Writes the initial members' directory ids to every member's disk. `formatted` lists the ids in member order.
    void form(List<String> formatted) throws IOException {
        var directoryIds = new TreeMap<NodeId, String>();
        for (int number = 0; number < plan.initialMembers(); number++)
            directoryIds.put(members.get(number).id(), formatted.get(number));
        for (var member : members) {
            InitialMembers.write(member.machine().disk(), directoryIds);
            if (plan.faults().contains(Fault.UPGRADE)) {
                FeatureLevel.begin(member.machine().disk(), FeatureLevel.FIRST);
                member.isOld(true);
            }
            member.machine().kill();
        }
    }

    void start() {
        members.forEach(SimulatedMember::start);
    }

    /// Returns the shard names, ordered by shard number.
    List<String> shards() {
        return SHARDS.subList(0, plan.shards());
    }

    /// Returns the zone layout of the nodes.
    ZoneLayout zones() {
        return files.zones();
    }

    /// Sets the zone layout. Call before the nodes start.
    void zones(ZoneLayout layout) {
        files.zones(layout);
    }

    List<String> initialShards() {
        return SHARDS.subList(0, plan.initialShards());
    }

    /// Returns the node list of the cluster's initial members.
    NodeList formedNodes() {
        var listed = new TreeMap<NodeId, Address>();
        for (var member : members.subList(0, plan.initialMembers())) listed.put(member.id(), member.memberAddress());
        return NodeList.formed(listed);
    }

    /// Returns the adapter through which the broker handles join requests.
    private JoinRequests.Cluster joinView(BrokerNode broker) {
        return new JoinRequests.Cluster() {
            @Override
            public NodeList nodes() {
                var list = broker.nodeList();
                return list.isAsFormed() ? formedNodes() : list;
            }

            @Override
            public void change(NodeList next, Consumer<CallOutcome<Applied>> whenKnown) {
                broker.proposeNodes(next, whenKnown.andThen(outcome -> {
                    if (outcome.value().isPresent()) situations.met(Situation.NODE_JOINED);
                }));
            }
        };
    }

    List<SimulatedMember> members() {
        return members;
    }

    /// Returns the member that listens on the address's host.
    Optional<SimulatedMember> at(String address) {
        return members.stream()
                .filter(member -> member.config()
                        .member(member.id())
                        .broker()
                        .host()
                        .equals(Address.parse(address).host()))
                .findFirst();
    }

    SimulatedNetwork network() {
        return network;
    }

    World world() {
        return world;
    }

    RunPlan plan() {
        return plan;
    }

    Situations situations() {
        return situations;
    }

    /// Returns true if every initial shard has a leader.
    boolean hasLeaders() {
        return initialShards().stream().allMatch(shard -> leader(shard).isPresent());
    }

    /// Returns the leader of the first shard.
    Optional<SimulatedMember> leader() {
        return leader(SHARD);
    }

    /// Returns the shard's leader: of the serving members that claim leadership, the one with the highest term.
    Optional<SimulatedMember> leader(String shard) {
        SimulatedMember best = null;
        long term = -1;
        for (var member : members) {
            if (!member.isServing()) continue;
            var leadership = leadership(member, shard);
            if (leadership.isPresent()
                    && leadership.get() instanceof Leadership.Leading(long leading)
                    && leading > term) {
                best = member;
                term = leading;
            }
        }
        return Optional.ofNullable(best);
    }

    /// Returns true if all members are serving, and each leader reports that all others vote and have caught up.
    boolean isHealthy() {
        return new SimulatedHealth(this).areHealthy(_ -> true);
    }

    /// Returns true if the cluster is healthy, whatever the state of this member.
    boolean isHealthyWithout(SimulatedMember member) {
        return new SimulatedHealth(this).areHealthy(node -> !node.equals(member.id()));
    }

    static Optional<Leadership> leadership(SimulatedMember member, String name) {
        return member.replicas().leadership(name);
    }

    /// Returns the state of the member's replica of the shard; see `ReplicaReader`.
    static Optional<NodeView.ShardView> shard(SimulatedMember member, String name) {
        return member.replicas().view(name);
    }

    static Optional<NodeView.ShardView> shard(NodeView view, String name) {
        return view.shards().stream().filter(shard -> shard.name().equals(name)).findFirst();
    }

    /// Restarts the member after the delay, as the watchdog would, unless it is held down.
    void restartAfter(SimulatedMember member, long nanos) {
        world.after(nanos, () -> {
            if (!member.isHeldDown()) member.start();
        });
    }

    /// Returns the number of restarts on existing data. Excludes each machine's first two processes, which format
    /// it and first serve.
    long recoveries() {
        return members.stream()
                .mapToLong(member -> member.machine().processes() - 2)
                .sum();
    }

    /// Returns each counter's sum over all nodes.
    SortedMap<String, Long> counts() {
        SortedMap<String, Long> all = new TreeMap<>();
        for (var member : members)
            member.machine().meter().counts().forEach((name, count) -> all.merge(name, count, Long::sum));
        return all;
    }

    /// Returns true once any node has performed a forced recovery.
    boolean wasRecovered() {
        return members.stream()
                .anyMatch(member -> member.machine().meter().count(ReplicationMetric.FORCED_RECOVERIES) > 0);
    }

    private void ended(SimulatedMember member, Throwable why) {
        if (member.isExpectedFailure(why) || (why instanceof NodesRenumberedException && wasRecovered())) {
            situations.met(Situation.PROCESS_ENDED_BY_ITSELF);
        } else {
            violated.accept(new Violation("a process ended by itself", member.id() + ": " + ExceptionText.of(why)));
        }
        restartAfter(member, RESTART_NANOS);
    }

    /// Returns the node's configuration. A node that joins later lists the initial members and itself.
    private NodeConfig config(NodeId self) {
        var own = member(number(self));
        var listed = IntStream.range(0, plan.initialMembers())
                .mapToObj(this::member)
                .collect(Collectors.toCollection(ArrayList::new));
        if (!listed.contains(own)) listed.add(own);
        return new NodeConfig(
                CLUSTER,
                site.clusterId(),
                self,
                listed,
                initialShards(),
                plan.mode(),
                files.read(self),
                addresses(own.broker()));
    }

    private NodeConfig.Member member(int number) {
        var host = "10.0.0." + (number + 1);
        return new NodeConfig.Member(site.node(number), new Address(host, PORT), new Address(host, 9_876));
    }

    private static int number(NodeId node) {
        return Integer.parseInt(node.name().substring(1));
    }

    private List<Address> addresses(Address first) {
        return IntStream.range(0, plan.shards())
                .mapToObj(shard -> new Address(first.host(), first.port() + shard))
                .toList();
    }

    interface Work<T> {
        T get() throws IOException;
    }

    /// Runs disk work of the simulator itself, which may block but must not fail.
    static <T> T orFail(Work<T> work) {
        try {
            return CachedReads.blocking(work::get);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
