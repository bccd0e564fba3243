// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.replication.FlushMode;
import io.trijet.replication.Leadership;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.RecoveryRequest;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ReplicationView;
import io.trijet.simulation.checker.Checks;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.ClientHistory;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.LogGrowth;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import io.trijet.simulation.checker.RunEvidence;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A small cluster for one directed test: what happens is told step by step, and each step runs until it has
/// an end.
final class Scene {
    static final String TOPIC = "orders";
    static final QueueId QUEUE = new QueueId(SimulatedCluster.SHARD, TOPIC, 0);

    private static final long STEP_NANOS = 30 * RunPlan.SECOND;

    private final World world;
    private final RunPlan plan;
    private final SimulatedCluster cluster;
    private final List<Violation> violations = new ArrayList<>();
    private final ClientHistory history = new ClientHistory();
    private final LogGrowth growth = new LogGrowth();
    private final SimulatedClient client;
    private int sent;
    private int underWay;

    /// A formed cluster whose first member leads, with a topic of one queue and a group.
    static Scene of(ReplicationMode mode, int nodes) {
        return of(mode, nodes, 1, 64 * 1024);
    }

    static Scene of(ReplicationMode mode, int nodes, long seed, long segmentBytes) {
        return of(mode, nodes, seed, segmentBytes, RetentionPlan.EVERYTHING);
    }

    static Scene of(ReplicationMode mode, int nodes, long seed, long segmentBytes, RetentionPlan keeping) {
        var scene = new Scene(mode, nodes, seed, segmentBytes, keeping, false);
        scene.form();
        return scene;
    }

    /// The same in `raft`, with the nodes in these zones.
    static Scene inZones(int nodes, ZoneLayout zones) {
        var scene = new Scene(ReplicationMode.RAFT, nodes, 1, 64 * 1024, RetentionPlan.EVERYTHING, false);
        scene.cluster.zones(zones);
        scene.form();
        return scene;
    }

    /// One node with three shards, and so many machines in all that may be added.
    static Scene growing(int nodes) {
        var scene = new Scene(ReplicationMode.RAFT, nodes, 1, 64 * 1024, RetentionPlan.EVERYTHING, true);
        scene.form();
        return scene;
    }

    private Scene(ReplicationMode mode, int nodes, long seed, long segmentBytes, RetentionPlan keeping, boolean grows) {
        world = new World(seed);
        plan = new RunPlan(
                mode,
                FlushMode.SYNC,
                nodes,
                grows ? 3 : 1,
                segmentBytes,
                keeping,
                new BasicLoad(1, 1, 1, 64, RunPlan.MILLI, false),
                FaultIntensity.NONE,
                grows ? Set.of(Fault.CHANGE_VOTERS) : Set.of(),
                Set.of());
        cluster = new SimulatedCluster(world, plan, new Situations(), violations::add);
        client = caller("client");
    }

    private void form() {
        try {
            cluster.format();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        for (var member : cluster.members()) member.replicas().readsPublished(true);
        cluster.start();
        until("the cluster forms", () -> cluster.leader().isPresent());
        var groups = Stream.of("group", "readers").map(GroupConfig::named);
        var setup = new TopicSetup(client, List.of(TOPIC), plan.keeping().topicAttributes(), 1, groups);
        setup.start();
        until("topic and groups are created", setup::isDone);
        until(
                "the replicas are in sync",
                () -> inSync() == plan.initialMembers() - 1 || plan.mode() == ReplicationMode.SINGLE);
    }

    World world() {
        return world;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    ClientHistory history() {
        return history;
    }

    SimulatedMember member(int number) {
        return cluster.members().get(number);
    }

    SimulatedMember leader() {
        return cluster.leader().orElseThrow(() -> new AssertionError("nobody leads: " + MemberStates.of(cluster)));
    }

    SimulatedClient caller(String name) {
        return new SimulatedClient(cluster, new NodeId(name));
    }

    /// Sends one message to whoever leads.
    SendOutcome send() {
        return sendTo(leader());
    }

    SendOutcome sendTo(SimulatedMember member) {
        return sendTo(member, "m" + sent++, 1);
    }

    SendOutcome sendTo(SimulatedMember member, String id, int attempt) {
        return await("an answer to " + id, done -> begin(member, id, attempt, done::add));
    }

    /// Sends until so many were acknowledged.
    void sendAcknowledged(int count) {
        for (int i = 0; i < count; i++) assertThat(send()).isEqualTo(SendOutcome.OK);
    }

    /// Sends, whatever happens to the cluster meanwhile, until so many were acknowledged.
    void sendThrough(int count) {
        for (int i = 0; i < count; i++)
            until("a send is acknowledged", () -> cluster.leader().isPresent() && send() == SendOutcome.OK);
    }

    /// Begins a send; `whenDone` hears its outcome.
    void begin(SimulatedMember member, String id, int attempt, Consumer<SendOutcome> whenDone) {
        long started = world.nanos();
        var body = MessageBodies.of(id, 40);
        var load = new SendProtocol.Load(QUEUE, List.of(new SendProtocol.Draft(id, body)));
        underWay++;
        client.request(member, SendProtocol.request(load, 1, started), reply -> {
            underWay--;
            var outcome = SendProtocol.outcome(reply);
            history.add(new ClientCall.Send(
                    new ClientCall.Span(started, world.nanos()),
                    "client",
                    member.id().name(),
                    id,
                    attempt,
                    MessageBodies.digest(MemorySegment.ofArray(body)),
                    QUEUE,
                    outcome,
                    SendProtocol.queueOffset(reply),
                    SendProtocol.positions(reply).stream().findFirst().orElse(-1L)));
            whenDone.accept(outcome);
        });
    }

    /// Asks a member for the queue's end; `whenDone` hears it, or -1.
    void beginEnd(SimulatedMember member, Consumer<Long> whenDone) {
        var ask = new SimulatedClient.RequestSpec(
                RequestCode.GET_MAX_OFFSET, queueFields().build(), Response.NO_BODY, SendProtocol.TIMEOUT_NANOS);
        client.request(
                member,
                ask,
                reply -> whenDone.accept(
                        reply instanceof SimulatedClient.Reply.Answered(var frame)
                                        && frame.code() == ResponseCode.SUCCESS
                                ? SimulatedConsumer.number(frame, "offset")
                                : -1L));
    }

    /// A name for a message that no other has.
    String nextId() {
        return "m" + sent++;
    }

    PromoteOutcome promote(SimulatedMember member, boolean acceptDataLoss) {
        return await(
                "the end of a promotion",
                done -> member.broker().orElseThrow().promote(SimulatedCluster.SHARD, acceptDataLoss, done::add));
    }

    void promoted(SimulatedMember member) {
        until(member.id() + " can be promoted", () -> promote(member, false) instanceof PromoteOutcome.Promoted);
        until(member.id() + " leads", () -> leads(member));
    }

    boolean leads(SimulatedMember member) {
        return SimulatedCluster.leadership(member, SimulatedCluster.SHARD)
                .filter(Leadership.Leading.class::isInstance)
                .isPresent();
    }

    RecoveryOutcome recover(SimulatedMember member, String shard, RecoveryRequest request) {
        return await(
                "the end of a recovery",
                done -> member.broker().orElseThrow().recover(shard, request, (outcome, _) -> done.add(outcome)));
    }

    /// What a member answers to `caller`.
    Frame answer(SimulatedClient caller, SimulatedMember member, int code, Fields fields) {
        var ask = new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, 3 * RunPlan.SECOND);
        SimulatedClient.Reply reply =
                await("an answer to code " + code, done -> caller.request(member, ask, done::add));
        if (reply instanceof SimulatedClient.Reply.Answered(var frame)) return frame;
        throw new AssertionError("code " + code + " at " + member.id() + ": " + reply);
    }

    /// Starts a member that was stopped.
    void start(SimulatedMember member) {
        member.release();
        member.start();
    }

    void kill(SimulatedMember member) {
        member.holdDown();
        member.machine().kill();
    }

    /// Tells it to end in order; `whenLeft` hears whether it was drained. It stays away until it is started.
    void leave(SimulatedMember member, Duration linger, Consumer<Boolean> whenLeft) {
        member.holdDown();
        member.leave(linger, new GracefulStop.Listener() {
            @Override
            public void rejected() {}

            @Override
            public void steppedDown() {}

            @Override
            public void left(boolean isDrained) {
                whenLeft.accept(isDrained);
            }
        });
    }

    void cutPower(SimulatedMember member) {
        member.holdDown();
        member.machine().cutPower();
    }

    void isolate(SimulatedMember member) {
        for (var other : cluster.members())
            if (other != member) cluster.network().cut(member.id(), other.id());
    }

    ReplicationView replication(SimulatedMember member) {
        return seen(member).orElseThrow(() -> new AssertionError(member.id() + " is down"));
    }

    private static Optional<ReplicationView> seen(SimulatedMember member) {
        return SimulatedCluster.shard(member, SimulatedCluster.SHARD).map(shard -> shard.replication());
    }

    /// How many replicas the leader counts as in sync.
    long inSync() {
        return cluster.leader()
                .map(leader -> replication(leader).replicas().stream()
                        .filter(replica -> replica.inSync() && !replica.node().equals(leader.id()))
                        .count())
                .orElse(0L);
    }

    /// A group's progress as the leader tells it; -1 if it knows none.
    long progress() {
        return askLeader(RequestCode.QUERY_CONSUMER_OFFSET, queueFields().build(), "offset");
    }

    long end() {
        return askLeader(RequestCode.GET_MAX_OFFSET, queueFields().build(), "offset");
    }

    void commit(long queueOffset) {
        askLeader(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                queueFields().add("commitOffset", queueOffset).build(),
                "");
    }

    /// True if the leader knows the topic.
    boolean hasTopic(String topic) {
        return cluster.leader()
                .flatMap(leader -> SimulatedCluster.shard(leader, SimulatedCluster.SHARD))
                .filter(shard ->
                        shard.topics().stream().anyMatch(config -> config.name().equals(topic)))
                .isPresent();
    }

    private static Fields.Builder queueFields() {
        return Fields.builder()
                .add("consumerGroup", "group")
                .add("topic", TOPIC)
                .add("queueId", 0)
                .add("bname", SimulatedCluster.SHARD);
    }

    private long askLeader(int code, Fields fields, String wanted) {
        return await(
                "an answer to code " + code,
                done -> client.request(
                        leader(),
                        new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, 3 * RunPlan.SECOND),
                        reply -> {
                            if (!(reply instanceof SimulatedClient.Reply.Answered(var frame))
                                    || frame.code() != ResponseCode.SUCCESS) done.add(-1L);
                            else done.add(wanted.isEmpty() ? 0L : SimulatedConsumer.number(frame, wanted));
                        }));
    }

    /// The messages of the queue as a member serves them.
    List<ClientCall.Message> read(SimulatedMember member) {
        var contents = new ReplicaContents(member.id().name());
        var why = Scene.<String>await(
                world,
                "the end of reading",
                done -> new QueueReader(client, member, QUEUE, contents, done::add).start());
        assertThat(why).isEmpty();
        return contents.of(QUEUE);
    }

    List<String> ids(SimulatedMember member) {
        return read(member).stream().map(ClientCall.Message::id).toList();
    }

    /// Waits until every member is up and has all that the leader has.
    void untilEqual() {
        // Views are up to half a second old.
        pass(1_000);
        until("replicas are equal", () -> {
            if (cluster.leader().isEmpty()) return false;
            long end = replication(cluster.leader().get()).end();
            return cluster.members().stream()
                    .allMatch(member -> seen(member)
                            .filter(view -> view.end() == end && view.safeEnd() == end)
                            .isPresent());
        });
    }

    void until(String what, BooleanSupplier holds) {
        if (!world.runUntil(holds, STEP_NANOS))
            throw new AssertionError(
                    what + ": not within 30 virtual seconds: " + MemberStates.of(cluster) + " " + violations);
    }

    void pass(long millis) {
        world.runFor(millis * RunPlan.MILLI);
    }

    /// Stops everything, reads the logs from the disks and judges the whole history as a run of the simulator
    /// would.
    void judge(Guarantee promise) {
        judge(promise, cluster.members());
    }

    void judge(Guarantee promise, List<SimulatedMember> judged) {
        // Who waits for an answer to the last hears in the end that there is none.
        until("all sends have an outcome", () -> underWay == 0);
        for (var member : cluster.members()) kill(member);
        List<ReplicaContents> replicas = new ArrayList<>();
        long start = judged.stream()
                .mapToLong(member -> LogDump.starts(member).getFirst())
                .max()
                .orElse(0);
        for (var member : judged) replicas.add(LogDump.of(member, TOPIC, _ -> start));
        var allowance = plan.keeping().allowance(plan);
        assertThat(Checks.run(new RunEvidence(history, replicas, promise, allowance, growth)))
                .isEmpty();
        assertThat(violations).isEmpty();
    }

    List<Violation> violations() {
        return violations;
    }

    private <T> T await(String what, Consumer<List<T>> begin) {
        return await(world, what, begin);
    }

    private static <T> T await(World world, String what, Consumer<List<T>> begin) {
        List<T> done = new ArrayList<>();
        begin.accept(done);
        if (!world.runUntil(() -> !done.isEmpty(), STEP_NANOS)) throw new AssertionError("no " + what);
        return done.getFirst();
    }
}
