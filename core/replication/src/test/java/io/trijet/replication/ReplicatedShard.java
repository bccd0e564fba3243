// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationConfig.Limits;
import io.trijet.replication.ReplicationConfig.Pace;
import io.trijet.replication.ReplicationConfig.Shipping;
import io.trijet.replication.detector.LeaderCounts;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.ScrubConfig;
import io.trijet.storage.StorageConfig;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Members of one group in a virtual world, and what must hold between them at any time.
public final class ReplicatedShard {
    public static final String SHARD = "broker-a";
    public static final LogIdentity IDENTITY = new LogIdentity("c1", SHARD);
    public static final int SEGMENT_BYTES = 32 * 1024;
    public static final StorageConfig STORAGE = new StorageConfig(
                    SEGMENT_BYTES, 8 * 1024, 16 * 1024, 4 * 1024, Duration.ofMillis(100), false)
            .withScrub(new ScrubConfig(4 << 20, Duration.ofSeconds(2)));
    public static final long SECOND = 1_000_000_000L;
    public static final long MILLI = 1_000_000L;

    public final World world;
    public final SimulatedNetwork network;
    final ReplicationMode mode;
    public final ReplicationConfig config;
    final List<ShardMember> members = new ArrayList<>();
    public final List<Acked> acked = new ArrayList<>();
    /// How many groups each member leads, as all are told; more than two are too many.
    final Map<NodeId, Integer> led = new TreeMap<>();
    /// How many of the members the group was formed with.
    private final int formedWith;
    /// Which members the cluster wants to vote; empty: those that it was formed with.
    Set<NodeId> wantedVoters = Set.of();
    /// Whether members that are not wanted to vote are to have no log, either.
    boolean onlyVotersKeepIt;

    private final Map<Long, NodeId> leaders = new LinkedHashMap<>();
    private final Map<Long, Long> safeHashes = new TreeMap<>();
    private boolean mayLose;
    private long messages;

    record Sent(long id, long end) {}

    public record Acked(NodeId by, long id, long end, int copies) {}

    public ReplicatedShard(long seed, ReplicationMode mode, int size) {
        this(seed, mode, size, FlushMode.SYNC);
    }

    ReplicatedShard(long seed, ReplicationMode mode, int size, FlushMode flush) {
        this(seed, mode, size, config(flush));
    }

    public ReplicatedShard(long seed, ReplicationMode mode, int size, ReplicationConfig config) {
        this(seed, mode, config, size, new long[size]);
    }

    /// One member for each clock, which counts so many microseconds too many in a second.
    static ReplicatedShard drifting(long seed, ReplicationMode mode, long... driftPerMillion) {
        return new ReplicatedShard(seed, mode, config(FlushMode.SYNC), driftPerMillion.length, driftPerMillion);
    }

    /// Mode `raft` with more members than it was formed with: the others may become voters.
    static ReplicatedShard growing(long seed, int formedWith, int size) {
        return new ReplicatedShard(seed, ReplicationMode.RAFT, config(FlushMode.SYNC), formedWith, new long[size]);
    }

    private ReplicatedShard(
            long seed, ReplicationMode mode, ReplicationConfig config, int formedWith, long[] driftPerMillion) {
        this.formedWith = formedWith;
        this.mode = mode;
        this.config = config;
        this.mayLose = mode == ReplicationMode.SINGLE || mode == ReplicationMode.ASYNC;
        world = new World(seed);
        network = new SimulatedNetwork(world);
        for (long drift : driftPerMillion)
            members.add(new ShardMember(this, new NodeId("n" + members.size()), new VirtualClock(world, 0, drift)));
    }

    public static ReplicationConfig config(FlushMode flush) {
        return new ReplicationConfig(
                flush,
                Pace.defaults(),
                new Shipping(4 * 1024, 16 * 1024, 64 * 1024),
                new Limits(1 << 20, 64 * 1024, 1 << 20),
                ReplicationConfig.Elections.defaults());
    }

    /// All members run, the first leads and every other one is in sync.
    public static ReplicatedShard running(long seed, ReplicationMode mode, int size) {
        var cluster = new ReplicatedShard(seed, mode, size);
        cluster.startAll();
        cluster.awaitInSync(0);
        return cluster;
    }

    Membership membership(ShardMember self, String directoryId) {
        var ids = members.stream().map(ShardMember::id).toList();
        var founders = ids.subList(0, formedWith);
        var initialMembers = new TreeMap<NodeId, String>();
        for (var id : founders) initialMembers.put(id, id + "-1");
        return Membership.of("c1", self.id(), directoryId, self.knowsAll ? ids : founders, initialMembers);
    }

    /// All members by number, but for those with these numbers, which have left.
    List<Optional<NodeId>> numbered(int... left) {
        return members.stream()
                .map(ShardMember::id)
                .map(id -> Optional.of(id)
                        .filter(_ -> IntStream.of(left)
                                .noneMatch(number -> member(number).id().equals(id))))
                .toList();
    }

    boolean changesVoters() {
        return formedWith < members.size();
    }

    /// From now on the members with these numbers are wanted to vote.
    void wantVoters(int... numbers) {
        wantedVoters =
                IntStream.of(numbers).mapToObj(number -> member(number).id()).collect(Collectors.toSet());
    }

    WantedVoters requestChangeCount() {
        return new WantedVoters() {
            @Override
            public Set<NodeId> wanted() {
                return wantedVoters;
            }

            @Override
            public boolean keeps(NodeId member) {
                return !onlyVotersKeepIt || wantedVoters.contains(member);
            }
        };
    }

    /// The leader has the wanted voters, and they are committed.
    boolean hasWantedVoters() {
        int leader = leader();
        var wanted = new ReplicationView.VotersView(wantedVoters, Set.of());
        return leader >= 0
                && wantedVoters.contains(member(leader).id())
                && member(leader).view().voters().equals(wanted);
    }

    LeaderCounts background(NodeId self) {
        return new LeaderCounts() {
            @Override
            public boolean shouldTransfer() {
                return of(self) > 2;
            }

            @Override
            public int of(NodeId member) {
                return led.getOrDefault(member, 0);
            }
        };
    }

    public ShardMember member(int number) {
        return members.get(number);
    }

    public void startAll() {
        for (var member : members) if (!member.isUp()) member.start();
    }

    public void run(long nanos) {
        world.runFor(nanos);
    }

    public void await(String what, BooleanSupplier condition) {
        await(what, 10 * SECOND, condition);
    }

    public void await(String what, long limitNanos, BooleanSupplier condition) {
        boolean holds = world.runUntil(condition, limitNanos);
        if (!holds) throw new AssertionError("not within " + limitNanos / MILLI + " ms: " + what + "\n" + picture());
    }

    /// Every other member that runs has all that the leader has.
    public void awaitInSync(int leader) {
        await("all in sync with n" + leader, () -> isInSync(leader));
    }

    public boolean isInSync(int leader) {
        if (leader < 0) return false;
        var leading = member(leader);
        if (!leading.isLeading()) return false;
        long end = leading.log().end();
        for (var member : members)
            if (member.isUp()
                    && (member.log().persistedEnd() != end
                            || member.replication().safeEnd() != end)) return false;
        return true;
    }

    /// Sends and lets the answer come.
    public void sendSafely(int leader, int count) {
        for (int i = 0; i < count; i++) {
            long before = acked.size();
            assertThat(member(leader).send(200)).isTrue();
            await("message safe", () -> acked.size() > before);
        }
    }

    public PromoteOutcome promote(int number, boolean acceptDataLoss) {
        var outcome = member(number).promote(acceptDataLoss);
        await("an outcome of the promotion", () -> outcome.get() != null);
        var found = outcome.get();
        if (found == null) throw new AssertionError("no outcome");
        if (acceptDataLoss) mayLose = true;
        return found;
    }

    TransferOutcome transfer(int from, int to) {
        var outcome = member(from).transfer(member(to).id());
        await("an outcome of the transfer", () -> outcome.get() != null);
        var found = outcome.get();
        if (found == null) throw new AssertionError("no outcome");
        return found;
    }

    /// Waits until somebody leads and returns its number.
    int awaitLeader() {
        await("a leader", () -> leader() >= 0);
        return leader();
    }

    /// The member that leads, in the highest term if two think so; -1 if none does.
    int leader() {
        int found = -1;
        long term = -1;
        for (int i = 0; i < members.size(); i++) {
            if (!member(i).isLeading() || member(i).node.isPaused()) continue;
            long its = member(i).replication().leadership().term();
            if (its > term) {
                term = its;
                found = i;
            }
        }
        return found;
    }

    public void accountForLoss() {
        mayLose = true;
        safeHashes.clear();
    }

    long nextMessage() {
        return ++messages;
    }

    void acknowledged(ShardMember by, Sent sent) {
        int copies = 0;
        for (var member : members) if (member.isUp() && member.log().persistedEnd() >= sent.end()) copies++;
        acked.add(new Acked(by.id(), sent.id(), sent.end(), copies));
        if (!mayLose && config.flush() == FlushMode.SYNC)
            check(
                    copies >= Math.min(2, minVoters(by.view().voters())) || isAnyDown(),
                    "message " + sent + " acknowledged with " + copies + " copies");
    }

    /// The last step of a change holds before it is safe.
    private static int minVoters(ReplicationView.VotersView voters) {
        int now = voters.now().size();
        return voters.isChanging() ? Math.min(now, voters.next().size()) : now;
    }

    private boolean isAnyDown() {
        return members.stream().anyMatch(member -> !member.isUp());
    }

    void leads(ShardMember member, long term) {
        var before = leaders.put(term, member.id());
        check(
                before == null || before.equals(member.id()),
                "term " + term + " led by " + before + " and " + member.id());
    }

    void sawSafe(ShardMember member, long position, long hash) {
        if (mayLose) return;
        var before = safeHashes.putIfAbsent(position, hash);
        check(before == null || before == hash, member.id() + " has other bytes below " + position);
    }

    void truncated(ShardMember member, long position, long safe) {
        check(mayLose || position >= safe, member.id() + " cut at " + position + " below its safe end " + safe);
    }

    void check(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError("seed " + world.seed() + " at " + world.nanos() + ": " + otherwise);
    }

    /// Every acknowledged message is in this member's log, where it was said to be.
    public void assertNothingLost(int number) {
        var log = member(number).log();
        assertThat(log.end())
                .isGreaterThanOrEqualTo(
                        acked.stream().mapToLong(Acked::end).max().orElse(0));
        assertThat(lost(number)).isZero();
    }

    /// Acknowledged messages that this member does not have.
    public long lost(int number) {
        var found = member(number).messageIds();
        long start = member(number).log().startPosition();
        return acked.stream()
                .filter(sent -> sent.end() > start && !sentAt(found, sent))
                .count();
    }

    private static boolean sentAt(Map<Long, Long> found, Acked sent) {
        var end = found.get(sent.id());
        return end != null && end == sent.end();
    }

    /// All members that run have the same bytes, as far as all have them.
    public void assertSameBytes() {
        long start = members.stream()
                .filter(ShardMember::isUp)
                .mapToLong(m -> m.log().startPosition())
                .max()
                .orElse(0);
        var first = members.stream().filter(ShardMember::isUp).findFirst().orElseThrow();
        byte[] expected = first.bytesFrom(start);
        for (var member : members)
            if (member.isUp())
                assertThat(member.bytesFrom(start)).as(member.id().name()).isEqualTo(expected);
    }

    String picture() {
        var text = new StringBuilder("seed " + world.seed() + "\n");
        for (var member : members) {
            text.append(member.id()).append(member.isUp() ? " up " : " down ");
            if (member.isUp())
                text.append(member.replication().leadership())
                        .append(' ')
                        .append(member.view().voters())
                        .append(" term ends ")
                        .append(member.log().lastPoint())
                        .append(" persisted ")
                        .append(member.log().persistedEnd())
                        .append(" safe ")
                        .append(member.replication().safeEnd())
                        .append(' ')
                        .append(member.failures)
                        .append(' ')
                        .append(member.meter().counts());
            text.append('\n');
        }
        return text.toString();
    }
}
