// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.RecoverOrphanedTransactionCommand;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.shard.config.Limit;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gRPC client's registration at this node, with the telemetry streams on which it receives commands.
///
/// To the broker it is the connection of a remoting client, on which the client is registered and asked about its
/// transactions. Any thread; what changes is guarded by the session itself.
final class Session implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final long EXPIRY_NANOS = Limit.CLIENT_EXPIRY.standard();

    private record Closing(Lane lane, Runnable whenClosed) {}

    private record LatestHeartbeat(GrpcConnection connection, long nanos) {}

    private final String clientId;
    private final Address remote;
    private final Limits limits;
    /// Each with the heartbeat that its settings stand for. The last one has the latest settings, and gets the
    /// commands.
    private final SequencedMap<CommandStream, Heartbeat> streams = new LinkedHashMap<>();

    private final Map<Integer, Consumer<Optional<Frame>>> asked = new HashMap<>();
    private final List<Closing> closings = new ArrayList<>();
    private Optional<LatestHeartbeat> latestHeartbeat = Optional.empty();
    private int lastOpaque;
    private boolean isClosed;

    Session(Caller caller, Limits limits) {
        clientId = caller.clientId();
        remote = caller.remote();
        this.limits = limits;
    }

    synchronized void attach(CommandStream stream, Heartbeat heartbeat) {
        streams.putLast(stream, heartbeat);
    }

    /// False if the stream was not one of this session's.
    synchronized boolean detach(CommandStream stream) {
        return streams.remove(stream) != null;
    }

    synchronized boolean hasStream() {
        return !streams.isEmpty();
    }

    /// The heartbeat for the client's latest settings; empty if it has no stream.
    synchronized Optional<Heartbeat> streamHeartbeat() {
        return latestStream().map(Map.Entry::getValue);
    }

    private synchronized Optional<Map.Entry<CommandStream, Heartbeat>> latestStream() {
        return isClosed ? Optional.empty() : Optional.ofNullable(streams.lastEntry());
    }

    synchronized void heartbeatOn(GrpcConnection connection, long nowNanos) {
        latestHeartbeat = Optional.of(new LatestHeartbeat(connection, nowNanos));
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /// Whether there is no reason to keep it: it has no stream, and no recent heartbeat on an open connection.
    synchronized boolean isAbandoned(long nowNanos) {
        boolean isBeating = latestHeartbeat
                .filter(latest -> !latest.connection.isClosed() && nowNanos - latest.nanos < EXPIRY_NANOS)
                .isPresent();
        return isClosed || (streams.isEmpty() && !isBeating);
    }

    // ---- what it asks the broker

    /// The number of a question; `whenKnown` hears its answer, or nothing if the session ends before.
    int expect(Consumer<Optional<Frame>> whenKnown) {
        synchronized (this) {
            if (!isClosed) {
                asked.put(++lastOpaque, whenKnown);
                return lastOpaque;
            }
        }
        whenKnown.accept(Optional.empty());
        return 0;
    }

    private void answered(Frame answer) {
        Consumer<Optional<Frame>> whenKnown;
        synchronized (this) {
            whenKnown = asked.remove(answer.opaque());
        }
        if (whenKnown != null) whenKnown.accept(Optional.of(answer));
    }

    // ---- what the broker says to it

    private void say(TelemetryCommand command) {
        latestStream().ifPresent(latest -> latest.getKey().say(command));
    }

    @Override
    public Address remote() {
        return remote;
    }

    @Override
    public void push(MemorySegment bytes) {
        try {
            var frame = FrameCodec.decode(MemorySegment.ofArray(bytes.toArray(ValueLayout.JAVA_BYTE)), limits);
            if (frame.isResponse()) answered(frame);
            else if (frame.code() == RequestCode.CHECK_TRANSACTION_STATE) askAboutTransaction(frame);
        } catch (MalformedFrameException e) {
            LOG.warn("a command for client {} cannot be read: {}", clientId, e.getMessage());
        } catch (RuntimeException e) {
            // On a lane of the broker, which an exception would end.
            LOG.error("a command cannot be given to client {}", clientId, e);
        }
    }

    @Override
    public void push(MemorySegment head, MemorySegment body, Runnable whenDone) {
        var whole = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + body.byteSize())]);
        MemorySegment.copy(head, 0, whole, 0, head.byteSize());
        MemorySegment.copy(body, 0, whole, head.byteSize(), body.byteSize());
        whenDone.run();
        push(whole);
    }

    private void askAboutTransaction(Frame question) {
        var half = MessageCodec.decode(question.body(), 0);
        var topic = half.properties().get(PropertyNames.REAL_TOPIC).orElse(half.topic());
        var id = new TransactionId(
                String.valueOf(question.fields().get("bname")), half.queueOffset(), half.physicalOffset());
        Message message = Messages.toClient(half, topic, new PlainBodies()).build();
        say(TelemetryCommand.newBuilder()
                .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                        .setMessage(message)
                        .setTransactionId(id.write()))
                .build());
    }

    /// The client finds its streams ended, and opens new ones.
    @Override
    public void close(String why) {
        if (!end()) return;
        LOG.debug("client {} is sent away: {}", clientId, why);
        List<CommandStream> open;
        synchronized (this) {
            open = List.copyOf(streams.keySet());
        }
        open.forEach(CommandStream::end);
    }

    /// Ends the registration. False if it had ended already.
    boolean end() {
        List<Closing> all;
        List<Consumer<Optional<Frame>>> unanswered;
        synchronized (this) {
            if (isClosed) return false;
            isClosed = true;
            all = List.copyOf(closings);
            closings.clear();
            unanswered = List.copyOf(asked.values());
            asked.clear();
        }
        unanswered.forEach(each -> each.accept(Optional.empty()));
        all.forEach(each -> each.lane.post(each.whenClosed));
        return true;
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        synchronized (this) {
            if (!isClosed) {
                closings.add(new Closing(lane, whenClosed));
                return;
            }
        }
        lane.post(whenClosed);
    }
}
