// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.dispatch.overload.ClientWindow;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.world.SimulatedLane;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A producer that does not wait for responses, with the transport's part: it holds sends back while its window is
/// closed.
final class FloodingClient implements Connection, SendBacklog.Source {
    static final String TOPIC = "flood";
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

    private final TestCluster.Node node;
    private final SimulatedLane lane;
    private final Optional<ClientWindow> window;
    private final SendBacklog backlog = new SendBacklog();
    private final ArrayDeque<Frame> unread = new ArrayDeque<>();
    private final List<Long> sentNanos = new ArrayList<>();
    private boolean isPaused;

    int version = FrameCodec.VERSION;

    /// How far the client's request numbers advance with each one-way send.
    int opaqueStep = 1;

    int acknowledged;
    int acknowledgedLate;
    final List<String> busy = new ArrayList<>();
    final List<String> closes = new ArrayList<>();

    /// Without a `window` it stands for as many connections as it has sends.
    FloodingClient(TestCluster.Node node, String lane, Optional<ClientWindow> window) {
        this.node = node;
        this.lane = node.machine.lane(lane);
        this.window = window;
    }

    /// Three nodes with elections and this heap. The first leads, and has one message of `TOPIC`.
    static TestCluster cluster(long heapBytes) {
        var cluster = new TestCluster(ReplicationMode.RAFT, 3);
        cluster.opener = ReplicationFactory::open;
        cluster.nodes.forEach(node -> node.machine.heap(heapBytes));
        cluster.start();
        cluster.until(() -> cluster.node(0).leads(0));
        assertThat(new TestClient(cluster, cluster.node(0))
                        .sendMessage(TOPIC, "first")
                        .code())
                .isZero();
        return cluster;
    }

    /// The messages after the first.
    static long stored(TestCluster cluster) {
        var end = new TestClient(cluster, cluster.node(1))
                .ask(RequestCode.GET_MAX_OFFSET, Fields.of("topic", TOPIC, "queueId", "0"));
        return Long.parseLong(TestClient.field(end, "offset")) - 1;
    }

    void send(int count, MemorySegment body, int flag) {
        var clock = node.machine.clock();
        var fields = Fields.builder()
                .addAll(TestClient.sendFields(TOPIC, 0, MessageProperties.NONE))
                .add("g", clock.wallMillis())
                .build();
        for (int i = 0; i < count; i++) {
            unread.add(new Frame(
                    HeaderEncoding.ROCKETMQ,
                    RequestCode.SEND_MESSAGE_V2,
                    Language.JAVA,
                    version,
                    sentNanos.size() * opaqueStep,
                    flag,
                    null,
                    fields,
                    body));
            sentNanos.add(clock.nanos());
        }
        if (!isPaused) lane.run(this::read);
    }

    private void read() {
        while (!unread.isEmpty() && window.map(ClientWindow::isOpen).orElse(true))
            node.broker().handle(unread.remove(), this);
        isPaused = !unread.isEmpty();
        if (isPaused) {
            backlog.paused(node.machine.clock().nanos());
            window.orElseThrow().whenOpen(() -> lane.post(this::read));
        } else {
            backlog.drained();
        }
    }

    boolean isAnswered() {
        return acknowledged + busy.size() + closes.size() == sentNanos.size();
    }

    boolean isIdle() {
        return unread.isEmpty() && window.orElseThrow().isEmpty();
    }

    @Override
    public void push(MemorySegment bytes) {
        try {
            count(FrameCodec.decode(bytes, Limits.DEFAULT));
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    private void count(Frame response) {
        if (response.code() == ResponseCode.SYSTEM_BUSY) busy.add(String.valueOf(response.remark()));
        if (response.code() != ResponseCode.SUCCESS) return;
        acknowledged++;
        if (node.machine.clock().nanos() - sentNanos.get(response.opaque()) > TIMEOUT_NANOS) acknowledgedLate++;
    }

    @Override
    public void close(String why) {
        closes.add(why);
    }

    @Override
    public void requestBegan(long bytes) {
        window.ifPresent(own -> own.began(bytes));
    }

    @Override
    public void requestEnded(long bytes) {
        window.ifPresent(own -> own.ended(bytes));
    }

    @Override
    public SendBacklog backlog() {
        return backlog;
    }

    @Override
    public Address remote() {
        return new Address("10.0.1.2", 20_000);
    }

    @Override
    public void onClosed(Lane on, Runnable whenClosed) {}
}
