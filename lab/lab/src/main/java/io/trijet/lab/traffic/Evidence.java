// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.NodeStatus;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.api.answer.Verification;
import io.trijet.api.answer.Verification.ReplicaCounts;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Expectation;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.harness.evidence.ReplicaTally;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.rounds.Polling.Call;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.watch.ClusterView;
import io.trijet.lab.watch.ClusterView.NodeView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageDecoder;

/// Sends and records messages, then reads them back and compares, to prove that no acknowledged message is lost.
///
/// Only one send or verify run is active at a time, because a verdict over a changing ledger would be meaningless.
public final class Evidence implements AutoCloseable {
    private static final Duration CATCHES_UP_WITHIN = Duration.ofSeconds(20);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SENDS_AT_LEAST = Duration.ofSeconds(30);
    private static final long MILLIS_PER_MESSAGE = 2;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int ALMOST_ALL_PERCENT = 99;
    /// The timeout for sends in flight to complete. The client abandons a message after three attempts of 3 s.
    private static final long LAST_SENDS_END_WITHIN_SECONDS = 15;

    private final Path ledgerFile;
    private final NodeApiClient http;
    private final SendMeter meter = new SendMeter();
    private final Traffic traffic;
    private final ReentrantLock lock = new ReentrantLock(true);
    private volatile Optional<Ledger> ledger = Optional.empty();
    /// The number of messages to read from all replicas in the current or last verification. `wasRead` counts those
    /// read so far.
    private volatile long toRead;
    private final LongAdder wasRead = new LongAdder();

    /// Creates an instance that records acknowledged sends in `ledgerFile`. `nameServers` supplies all nodes' name
    /// server addresses for the background producer. The callback `trouble` receives the error message if that
    /// producer has to stop.
    public Evidence(Path ledgerFile, NodeApiClient http, Supplier<String> nameServers, Consumer<String> trouble) {
        this.ledgerFile = ledgerFile;
        this.http = http;
        this.traffic = Traffic.start((order, begun) -> sendOn(nameServers, order, begun), trouble);
    }

    public SendMeter meter() {
        return meter;
    }

    public Traffic traffic() {
        return traffic;
    }

    /// Returns the number of acknowledged sends recorded on disk; empty if their file has not been read yet. The
    /// file is read lazily, because it can be large.
    public Optional<Long> acknowledged() {
        var opened = ledger;
        if (opened.isPresent()) return Optional.of(opened.get().count());
        return Files.exists(ledgerFile) ? Optional.empty() : Optional.of(0L);
    }

    /// Sends continuous background traffic until the sender is stopped, its time limit expires, or the ledger of
    /// acknowledged sends is full.
    private void sendOn(Supplier<String> nameServers, Sender.Order order, Consumer<Sender> begun)
            throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            int room = (int) (Ledger.MAXIMUM_ENTRIES - ledgerWithRoom(1).count());
            run(nameServers.get(), new Sender.Order(room, order.size(), order.perSecond(), order.deadline()), begun);
        } catch (ClusterException e) {
            throw new IOException(e.getMessage(), e);
        } catch (Ledger.DamagedException e) {
            throw new LabProblem(
                    503, String.valueOf(e.getMessage()), "./trijet up --fresh starts over and discards all data", e);
        } finally {
            lock.unlock();
        }
    }

    /// Sends a fixed number of messages, using the name servers of the running nodes. The callback `begun` receives
    /// the `Sender` before the first send.
    public Sender.Outcome send(List<NodePlan> running, int count, int size, Consumer<Sender> begun)
            throws ClusterException, IOException, InterruptedException {
        acquire();
        try {
            ledgerWithRoom(count);
            var namesrvs = String.join(
                    ";", running.stream().map(NodePlan::namesrvAddress).toList());
            var deadline = SENDS_AT_LEAST.plusMillis(count * MILLIS_PER_MESSAGE);
            return run(namesrvs, new Sender.Order(count, size, 0, deadline), begun);
        } finally {
            release();
        }
    }

    /// Sends with a new producer, like an application that has just started. A reused producer could keep a stale
    /// route for up to 30 s after a failover.
    private Sender.Outcome run(String namesrvs, Sender.Order order, Consumer<Sender> begun)
            throws ClusterException, IOException, InterruptedException {
        try (var sender = Sender.start(namesrvs, ledger(), meter)) {
            begun.accept(sender);
            return sender.send(order);
        } catch (IOException e) {
            closeLedger();
            throw e;
        }
    }

    private Ledger ledgerWithRoom(int count) throws IOException {
        if (ledger().count() + count <= Ledger.MAXIMUM_ENTRIES) return ledger();
        throw LabProblem.conflict(
                "the ledger has " + ledger().count() + " entries; " + count + " more would exceed the limit of "
                        + Ledger.MAXIMUM_ENTRIES,
                "send fewer messages, or start over with ./trijet up --fresh, which discards all data");
    }

    private Ledger ledger() throws IOException {
        if (ledger.isEmpty()) ledger = Optional.of(Ledger.open(ledgerFile));
        return ledger.get();
    }

    /// Reads the lab's topic back from every responding node, and compares it with the record of acknowledged
    /// sends.
    public Verification verify(ClusterView first, Call<ClusterView, RuntimeException> poll)
            throws IOException, InterruptedException {
        acquire();
        toRead = 0;
        try {
            if (first.reported().isEmpty()) {
                throw LabProblem.conflict(
                        "no node is responding", "start one with startMaster, or resume a paused node");
            }
            var expectation = new Expectation(ledger().entries());
            var view = awaitCaughtUp(first, poll);
            requireFullReplication(view);
            var answering = view.reported().keySet();
            for (var node : answering) requireAcceptsClients(node);
            wasRead.reset();
            toRead = (long) expectation.count() * answering.size();
            var leaderless = leaderless(view);
            var tallies = readAll(answering, expectation, leaderless);
            boolean areIdentical = areCaughtUp(first, view)
                    && VerificationResult.areIdentical(http, view.brokerNames(), view.reported());
            var leader = view.leader(view.plan().firstBrokerName()).map(NodeView::name);
            return VerificationRule.evaluate(expectation.count(), tallies, leader, areIdentical);
        } finally {
            release();
        }
    }

    /// Returns the verification's progress. Reading the messages counts for 99 %, and comparing the logs for the
    /// rest.
    public int verifiedPercent() {
        return toRead == 0 ? 0 : (int) Math.min(ALMOST_ALL_PERCENT, wasRead.sum() * ALMOST_ALL_PERCENT / toRead);
    }

    /// Throws unless every node replicates every shard, because otherwise a node cannot be checked against all
    /// messages.
    private static void requireFullReplication(ClusterView view) {
        for (var brokerName : view.brokerNames())
            for (var account : view.reports(brokerName))
                if (account.shard().role().equals("none"))
                    throw LabProblem.conflict(
                            "node " + account.node() + " has no replica of " + brokerName
                                    + "; only nodes that replicate every broker name can be compared",
                            "run 'trijet node copies all' first");
    }

    /// Throws if the node rejects clients, because verification reads messages as an ordinary client.
    private void requireAcceptsClients(NodePlan node) throws IOException, InterruptedException {
        try {
            var shutBecause = AnswerJson.read(http.get(node, "/v1/node", STATUS_TIMEOUT), NodeStatus.class)
                    .shutBecause();
            if (shutBecause.isEmpty()) return;
            throw LabProblem.conflict(
                    "node " + node.name() + " rejects clients: " + shutBecause.get(),
                    "start or resume a majority of the nodes, then verify again");
        } catch (NodeApiClient.Rejected e) {
            throw new IOException(node.name() + " did not report its status: " + e.detail(), e);
        }
    }

    private static List<String> leaderless(ClusterView view) {
        return view.brokerNames().stream()
                .filter(brokerName -> view.leader(brokerName).isEmpty())
                .toList();
    }

    /// Waits, with a timeout, until every running node has caught up with the leaders' high watermarks in the
    /// initial view, `first`. Returns the latest view of the cluster.
    private static ClusterView awaitCaughtUp(ClusterView first, Call<ClusterView, RuntimeException> poll)
            throws InterruptedException {
        if (areCaughtUp(first, first)) return first;
        return Polling.poll(CATCHES_UP_WITHIN, POLL, poll, view -> areCaughtUp(first, view));
    }

    private static boolean areCaughtUp(ClusterView first, ClusterView view) {
        return first.brokerNames().stream().allMatch(brokerName -> areCaughtUp(first, view, brokerName));
    }

    /// Returns whether the shard's running replicas have caught up with the leader's high watermark in the initial
    /// view, `first`. Returns true if the shard had no leader, because there is then nothing to wait for.
    private static boolean areCaughtUp(ClusterView first, ClusterView view, String brokerName) {
        if (first.leader(brokerName).isEmpty()) return true;
        long target = first.bestReport(brokerName).map(ShardReport::safeEnd).orElse(0L);
        return view.running() == view.reported().size() && smallestSafeEnd(view, brokerName) >= target;
    }

    private static long smallestSafeEnd(ClusterView view, String brokerName) {
        return view.reports(brokerName).stream()
                .mapToLong(account -> account.shard().safeEnd())
                .min()
                .orElse(0);
    }

    private List<ReplicaCounts> readAll(Collection<NodePlan> nodes, Expectation expectation, List<String> leaderless)
            throws IOException, InterruptedException {
        try (var readBack = new ReadBack();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var queries = new ArrayList<Callable<ReplicaCounts>>();
            for (var node : nodes) queries.add(() -> tally(readBack, node, expectation, leaderless));
            var results = new ArrayList<ReplicaCounts>();
            for (var answer : threads.invokeAll(queries)) results.add(answer.get());
            return results;
        } catch (ExecutionException e) {
            throw new IOException("a replica could not be read back: " + e.getMessage(), e);
        }
    }

    private ReplicaCounts tally(ReadBack readBack, NodePlan node, Expectation expectation, List<String> leaderless)
            throws IOException, InterruptedException {
        var tally = new ReplicaTally(node.name(), expectation);
        readBack.readTopic(ReadBack.Replica.of(node), Sender.TOPIC, expectation.queues(), (where, offset, body) -> {
            wasRead.increment();
            if (MessageBody.isOurs(body)) tally.message(where, offset, MessageBody.read(body));
        });
        for (var brokerName : leaderless)
            new UnservedRead(http, brokerName, Sender.TOPIC).read(node, (where, offset, body) -> {
                if (MessageBody.isOurs(body)) tally.unserved(where, offset, MessageBody.read(body));
            });
        return tally.result();
    }

    /// Pauses the continuous traffic and acquires the lock. `release` undoes both.
    private void acquire() throws InterruptedException {
        boolean mustEnd = traffic.pause();
        boolean isTaken = false;
        try {
            isTaken = lock.tryLock(mustEnd ? LAST_SENDS_END_WITHIN_SECONDS : 1, TimeUnit.SECONDS);
        } finally {
            if (!isTaken) traffic.resume();
        }
        if (!isTaken) throw new LabProblem(409, "another call is still sending or verifying", "wait for it to finish");
    }

    private void release() {
        lock.unlock();
        traffic.resume();
    }

    @Override
    public void close() throws IOException {
        traffic.close();
        closeLedger();
    }

    private void closeLedger() throws IOException {
        if (ledger.isPresent()) ledger.get().close();
        ledger = Optional.empty();
    }

    /// Reads the messages that a leaderless replica stores but does not serve to consumers, because they are above
    /// its safe end (high watermark).
    ///
    /// They are decoded with RocketMQ's own message decoder, like everything that is read back.
    record UnservedRead(NodeApiClient http, String brokerName, String topic) {
        private static final Duration WITHIN = Duration.ofSeconds(10);

        /// Passes to `reader` the messages that the node stores but cannot serve without a leader. There are
        /// none if the node has found a leader in the meantime.
        void read(NodePlan node, ReadBack.Reader reader) throws IOException, InterruptedException {
            long from = 0;
            while (true) {
                try {
                    var answer = http.unserved(node, brokerName, from, WITHIN);
                    answer.messages().ifPresent(messages -> decode(messages, reader));
                    long to = answer.to();
                    if (to >= answer.end()) return;
                    if (to <= from) throw new IOException(node.name() + " does not advance past position " + from);
                    from = to;
                } catch (NodeApiClient.Rejected e) {
                    throw new IOException(
                            node.name() + " did not report the messages that it does not serve yet: " + e.detail(), e);
                }
            }
        }

        private void decode(ByteBuffer messages, ReadBack.Reader reader) {
            for (var message : MessageDecoder.decodes(messages)) {
                if (!message.getTopic().equals(topic)) continue;
                var queue = new QueueName(topic, brokerName, message.getQueueId());
                reader.message(queue, message.getQueueOffset(), message.getBody());
            }
        }
    }
}
