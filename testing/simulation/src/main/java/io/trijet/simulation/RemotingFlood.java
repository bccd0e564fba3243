// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Language;
import io.trijet.simulation.checker.FloodSends;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.SimulatedConnection;
import io.trijet.world.SimulatedNode;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An asynchronous remoting producer that sends on one connection without waiting for responses.
final class RemotingFlood {
    private static final NodeId MACHINE = new NodeId("flood");
    private static final String GROUP = "flooders";

    /// The increment of the request id per send, which simulates a process that also floods other clusters.
    private static final int BUSY_OPAQUE_STEP = 64;

    final FloodSends sends = new FloodSends("remoting");

    private final ScenarioCluster stage;
    private final QueueId queue;
    private final boolean isMostlyOneWay;
    private final List<Request.EndTransaction> commits = new ArrayList<>();
    private Optional<Line> line = Optional.empty();
    private int opaque;

    RemotingFlood(ScenarioCluster stage, QueueId queue) {
        this.stage = stage;
        this.queue = queue;
        isMostlyOneWay = stage.chance.nextBoolean();
    }

    /// Returns true if the client has made so many requests that a node may drop its one-way sends.
    boolean mayHang() {
        return opaque > 65_535;
    }

    void send() {
        if (line.filter(Line::isOpen).isEmpty())
            line = Optional.of(stage.any(stage.cluster.members()))
                    .filter(SimulatedMember::acceptsClients)
                    .map(Line::new);
        if (line.isEmpty()) return;
        boolean isOneWay = isMostlyOneWay && stage.chance.nextInt(8) > 0;
        opaque += isMostlyOneWay ? BUSY_OPAQUE_STEP : 1;
        line.get().send(sends.begin(isOneWay ? FloodSends.Kind.ONE_WAY : stage.any(List.of(FloodSends.Kind.values()))));
    }

    /// Returns true once every send has a response and has left the node's in-flight window, or the connection is
    /// lost.
    boolean isIdle() {
        return line.filter(Line::isOpen)
                .map(open -> open.waiting.isEmpty() && open.atNode.isIdle())
                .orElse(true);
    }

    /// Commits the acknowledged half messages.
    void commit(BlockingClient client) {
        for (var commit : commits) client.succeed(queue.broker(), ClientRequests.of(commit));
    }

    private SimulatedClient.RequestSpec request(FloodSends.Send send) {
        var drafts = send.ids().stream()
                .map(id -> new SendProtocol.Draft(id, MessageBodies.of(id, FloodScenario.BODY_BYTES)));
        var load = new SendProtocol.Load(queue, drafts.toList());
        long now = stage.world.nanos();
        return switch (send.kind()) {
            case PLAIN, ONE_WAY, BATCH -> SendProtocol.request(load, 1, now);
            case FIFO -> SendProtocol.request(load, MessageProperties.of(PropertyNames.SHARDING_KEY, "key"), 1, now);
            case TRANSACTIONAL -> SendProtocol.halfRequest(load, GROUP, 1, now);
        };
    }

    private void answered(FloodSends.Send send, Frame response) {
        var reply = new SimulatedClient.Reply.Answered(response);
        sends.ended(send, SendProtocol.outcome(reply));
        if (String.valueOf(response.remark()).contains("max-send-wait"))
            stage.cluster.situations().met(Situation.SEND_SHED);
        if (response.code() != ResponseCode.SUCCESS) return;
        stage.cluster.situations().met(Situation.SEND_ACKNOWLEDGED);
        if (send.kind() == FloodSends.Kind.TRANSACTIONAL)
            commits.add(new Request.EndTransaction(
                    Optional.of(queue.topic()),
                    GROUP,
                    SendProtocol.queueOffset(reply),
                    SendProtocol.physicalOffset(reply),
                    MessageSysFlag.TRANSACTION_COMMIT,
                    send.ids().getFirst()));
    }

    /// One connection and the sends that await their responses on it.
    private final class Line implements SimulatedConnection.Client {
        private final FrameStream incoming = new FrameStream();
        private final Map<Integer, FloodSends.Send> waiting = new HashMap<>();
        private final SimulatedNode machine;
        private final int process;
        private final WindowedConnection atNode;
        private boolean isClosed;

        Line(SimulatedMember member) {
            machine = member.machine();
            process = machine.processes();
            atNode = new WindowedConnection(stage.cluster, MACHINE, member, this);
        }

        boolean isOpen() {
            return !isClosed && machine.isUp() && machine.processes() == process;
        }

        void send(FloodSends.Send send) {
            var request = request(send);
            int flag = send.kind() == FloodSends.Kind.ONE_WAY ? Frame.ONE_WAY : 0;
            if (flag == 0) waiting.put(opaque, send);
            atNode.socket.send(FrameCodec.encode(new Frame(
                    HeaderEncoding.ROCKETMQ,
                    request.code(),
                    Language.JAVA,
                    FrameCodec.VERSION,
                    opaque,
                    flag,
                    null,
                    request.fields(),
                    request.body())));
        }

        @Override
        public void received(MemorySegment bytes) {
            try {
                incoming.add(bytes, this::received);
            } catch (MalformedFrameException e) {
                throw new AssertionError("a malformed response", e);
            }
        }

        private void received(Frame frame) {
            if (!frame.isResponse()) return;
            var send = waiting.remove(frame.opaque());
            if (send != null) answered(send, frame);
            else
                stage.reporter("only an awaited response is sent")
                        .accept("code " + frame.code() + " for request " + frame.opaque());
        }

        @Override
        public void closed() {
            isClosed = true;
        }
    }
}
