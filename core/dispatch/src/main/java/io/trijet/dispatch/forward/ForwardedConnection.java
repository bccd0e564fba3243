// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.environment.Network;
import io.trijet.environment.NodeId;
import io.trijet.shard.request.CloseListeners;
import io.trijet.shard.request.RemoteClientConnection;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;

/// Represents a client of another node for one forwarded request. Thread-safe.
///
/// The response goes back to the node that forwarded the request. Closing this connection closes the client's
/// connection there; a request that is returned unexecuted may be served elsewhere.
public final class ForwardedConnection implements RemoteClientConnection {
    /// The maximum size of a response to a forwarded request. It is larger than any frame that clients accept, and
    /// far below the size limit for messages between nodes.
    static final int MAX_ANSWER_BYTES = 24 << 20;

    private final Network network;
    private final NodeId via;
    private final ForwardedMessage.Request request;
    private final CloseListeners closings = new CloseListeners();
    private final CloseListeners undelivered = new CloseListeners();
    private final AtomicBoolean ended = new AtomicBoolean();

    /// Creates the connection for a request that node `via` has forwarded. The request's frame is not retained.
    ForwardedConnection(Network network, NodeId via, ForwardedMessage.Request request) {
        this.network = network;
        this.via = via;
        this.request = new ForwardedMessage.Request(
                request.boot(),
                request.id(),
                request.shard(),
                request.budgetMillis(),
                request.onBehalfOf(),
                MemorySegment.NULL);
    }

    NodeId via() {
        return via;
    }

    @Override
    public Address remote() {
        return request.onBehalfOf();
    }

    @Override
    public void push(MemorySegment bytes) {
        if (bytes.byteSize() > MAX_ANSWER_BYTES) close("the response is too large to be forwarded");
        else if (end()) network.send(via, NodeConfig.FORWARD_CHANNEL, answer().head(), bytes);
        else undelivered.end();
    }

    @Override
    public void close(String why) {
        if (end()) report(new ForwardedMessage.Closed(request.boot(), request.id()));
    }

    @Override
    public void giveBack() {
        if (end()) report(new ForwardedMessage.GivenBack(request.boot(), request.id()));
    }

    private void report(ForwardedMessage end) {
        network.send(via, NodeConfig.FORWARD_CHANNEL, end.head(), MemorySegment.NULL);
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        closings.add(lane, whenClosed);
    }

    @Override
    public void onUndelivered(Lane lane, Runnable task) {
        undelivered.add(lane, task);
    }

    /// Ends the request, because the forwarding node will not relay its response.
    void cancel() {
        end();
        undelivered.end();
    }

    /// Marks the request as ended. Returns true only for the first call.
    boolean end() {
        if (ended.getAndSet(true)) return false;
        closings.end();
        return true;
    }

    boolean isEnded() {
        return ended.get();
    }

    private ForwardedMessage.Answer answer() {
        return new ForwardedMessage.Answer(request.boot(), request.id(), MemorySegment.NULL);
    }
}
