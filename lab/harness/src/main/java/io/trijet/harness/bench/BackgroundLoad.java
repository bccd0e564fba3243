// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.SilentConnection;
import io.trijet.harness.rounds.RepeatedTask;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Additional load on a cluster while it is measured.
interface BackgroundLoad extends AutoCloseable {
    /// Creates the topics or data that the load needs. Called before any measurement.
    default void prepare() throws Failure, InterruptedException {}

    /// Starts the load, and returns once it is fully running.
    void begin() throws Failure, IOException, InterruptedException;

    /// Returns a one-sentence summary of the load's results so far.
    String summary();

    @Override
    void close();

    /// Idle connections, spread over all leaders.
    record IdleConnections(ClusterAdmin admin, int count, List<SilentConnection> open) implements BackgroundLoad {
        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

        IdleConnections(ClusterAdmin admin, int count) {
            this(admin, count, new ArrayList<>());
        }

        @Override
        public void begin() throws Failure, IOException {
            var brokers = admin.leaders().values().stream().distinct().toList();
            while (open.size() < count)
                open.add(SilentConnection.open(brokers.get(open.size() % brokers.size()), CONNECT_TIMEOUT));
        }

        @Override
        public String summary() {
            return open.stream().filter(SilentConnection::isOpen).count() + " of " + count
                    + " idle connections were still open at the end";
        }

        @Override
        public void close() {
            for (var connection : open) Quietly.close(connection);
        }
    }

    /// Connections that repeatedly pull the first messages of the measured topic (those of the warm-up) and never
    /// read a response. A connection that the broker closes is reopened.
    static final class SlowReaders implements BackgroundLoad {
        private static final int REQUESTS_AT_A_TIME = 16;
        /// The socket's receive buffer size; small, so that unread responses accumulate in the broker.
        private static final int RECEIVE_BYTES = 4096;
        private static final Duration PAUSE = Duration.ofMillis(100);

        private final ClusterAdmin admin;
        private final LoadPlan plan;
        private final int count;
        private final List<Connected> readers = new ArrayList<>();
        private final AtomicLong disconnectCount = new AtomicLong();
        private final AtomicLong requestCount = new AtomicLong();
        private final RepeatedTask asking = RepeatedTask.withFixedDelay(PAUSE, "slow-readers", this::askAll);
        private List<Map.Entry<String, Address>> leaders = List.of();

        /// An open connection. `questions` holds the request bytes of the current round that are not written
        /// yet.
        private record Connected(SocketChannel channel, ByteBuffer questions) {}

        SlowReaders(ClusterAdmin admin, LoadPlan plan, int count) {
            this.admin = admin;
            this.plan = plan;
            this.count = count;
        }

        @Override
        public void begin() throws Failure, IOException {
            leaders = List.copyOf(admin.leaders().entrySet());
            for (int i = 0; i < count; i++) readers.add(connect(i));
            asking.start();
        }

        private Connected connect(int number) throws IOException {
            var leader = leaders.get(number % leaders.size());
            var requests = requests(new Pull(leader.getKey(), plan.topic(), 0));
            var channel = SocketChannel.open();
            channel.socket().setReceiveBufferSize(RECEIVE_BYTES);
            var broker = leader.getValue();
            channel.connect(new InetSocketAddress(broker.host(), broker.port()));
            channel.configureBlocking(false);
            return new Connected(channel, requests);
        }

        private static ByteBuffer requests(Pull pull) {
            var fields = pull.fields(0, Duration.ZERO);
            var one = RemotingClient.request(
                    RequestCode.PULL_MESSAGE, 0, fields, Response.NO_BODY, OwnCredentials.identity());
            var all = ByteBuffer.allocate(one.length * REQUESTS_AT_A_TIME);
            while (all.hasRemaining()) all.put(one);
            return all.flip();
        }

        private void askAll() {
            for (int i = 0; i < count; i++) ask(i);
        }

        /// Writes a round of pull requests to one connection. Bytes that do not fit into the socket are written
        /// by the next call.
        private void ask(int number) {
            var reader = readers.get(number);
            try {
                reader.channel.write(reader.questions);
                if (reader.questions.hasRemaining()) return;
                reader.questions.rewind();
                requestCount.addAndGet(REQUESTS_AT_A_TIME);
            } catch (IOException e) {
                // The channel is closed only after a failed reconnect, which must not count as another
                // disconnect.
                if (reader.channel.isOpen()) disconnectCount.incrementAndGet();
                reconnect(number);
            }
        }

        private void reconnect(int number) {
            Quietly.close(readers.get(number).channel);
            try {
                readers.set(number, connect(number));
            } catch (IOException e) {
                // The next round tries once more.
            }
        }

        @Override
        public String summary() {
            return requestCount + " requests were sent without reading the responses; the brokers closed "
                    + disconnectCount + " connections";
        }

        @Override
        public void close() {
            asking.close();
            for (var reader : readers) Quietly.close(reader.channel);
        }
    }

    /// Consumers, each with its own connection, that long-poll the queues of a topic without traffic, and poll
    /// again after each timeout.
    record WaitingConsumers(ClusterAdmin admin, int count, PullConsumers consumers) implements BackgroundLoad {
        private static final String TOPIC = "trijet-bench-quiet";
        private static final int QUEUES = 8;

        WaitingConsumers(ClusterAdmin admin, int count) {
            this(admin, count, new PullConsumers());
        }

        @Override
        public void prepare() throws Failure {
            admin.createTopic(TOPIC, QUEUES, Permission.READ_WRITE);
        }

        @Override
        public void begin() throws Failure, IOException {
            var leaders = List.copyOf(admin.leaders().entrySet());
            for (int i = 0; i < count; i++) {
                var leader = leaders.get(i % leaders.size());
                var pull = new Pull(leader.getKey(), TOPIC, i / leaders.size() % QUEUES);
                consumers.start(
                        consumers.connect(leader.getValue()), pull, 0, Pull.LONG_POLL_TIMEOUT, (_, offset) -> offset);
            }
        }

        @Override
        public String summary() {
            return (count - consumers.errors().size()) + " of " + count + " consumers were still waiting at the end";
        }

        @Override
        public void close() {
            consumers.close();
        }
    }

    /// A backlog stored in advance, which one consumer per queue repeatedly reads from start to end, as fast as
    /// possible.
    static final class Backlog implements BackgroundLoad {
        private static final String TOPIC = "trijet-bench-backlog";
        private static final int QUEUES = 4;
        private static final int BATCH = 32;
        private static final int WINDOW = 16;

        private final ClusterAdmin admin;
        private final LoadPlan fill;
        private final LongAdder readBytes = new LongAdder();
        private final PullConsumers consumers = new PullConsumers();
        private int count;
        private long beganNanos;

        Backlog(ClusterAdmin admin, LoadPlan plan, long mebibytes) {
            this.admin = admin;
            long messages = Math.max(1, (mebibytes << 20) / plan.bodyBytes());
            int batch = Math.max(1, Math.min(BATCH, (1 << 20) / plan.bodyBytes()));
            fill = new LoadPlan(TOPIC, messages, plan.bodyBytes(), batch, WINDOW, 0);
        }

        @Override
        public void prepare() throws Failure, InterruptedException {
            admin.createTopic(TOPIC, QUEUES, Permission.READ_WRITE);
            try (var load = new LeanLoad(admin)) {
                StoredMessages.send(fill, load, admin, Progress.NONE);
            }
        }

        @Override
        public void begin() throws Failure, IOException {
            beganNanos = System.nanoTime();
            for (var leader : admin.leaders().entrySet()) {
                for (int queue = 0; queue < QUEUES; queue++) {
                    var pull = new Pull(leader.getKey(), TOPIC, queue);
                    consumers.start(consumers.connect(leader.getValue()), pull, 0, Duration.ZERO, this::read);
                    count++;
                }
            }
        }

        private long read(Frame answer, long offset) {
            readBytes.add(answer.body().byteSize());
            long next = Pull.next(answer, offset);
            return next == offset ? 0 : next;
        }

        @Override
        public String summary() {
            double seconds = (System.nanoTime() - beganNanos) / 1e9;
            var text = String.format(
                    Locale.ROOT,
                    "%d consumers read %.1f MiB/s of a backlog of %d MiB",
                    count,
                    readBytes.sum() / seconds / (1 << 20),
                    (fill.messages() * fill.bodyBytes()) >> 20);
            var errors = consumers.errors();
            return errors.isEmpty() ? text : text + "; one ended: " + errors.getFirst();
        }

        @Override
        public void close() {
            consumers.close();
        }
    }
}
