// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of a single in-process request, from the node itself or from a client that speaks another protocol.
///
/// Thread-safe. The listener is called once, on the responding thread: with the response, or with empty if the
/// connection was closed, in which case the outcome is unknown.
public final class InternalConnection implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(InternalConnection.class);

    private final Address remote;
    private final Limits limits;
    private final Consumer<Optional<Frame>> whenKnown;
    private final AtomicBoolean isCompleted = new AtomicBoolean();
    private final CloseListeners closings = new CloseListeners();

    public InternalConnection(Address remote, Limits limits, Consumer<Optional<Frame>> whenKnown) {
        this.remote = remote;
        this.limits = limits;
        this.whenKnown = whenKnown;
    }

    @Override
    public Address remote() {
        return remote;
    }

    @Override
    public void push(MemorySegment bytes) {
        var whole = HeapBytes.copyOf(bytes);
        try {
            receive(Optional.of(FrameCodec.decode(whole, limits)));
        } catch (MalformedFrameException e) {
            LOG.warn("a response cannot be read and is treated as missing: {}", e.getMessage());
            receive(Optional.empty());
        }
    }

    @Override
    public void close(String why) {
        receive(Optional.empty());
    }

    private void receive(Optional<Frame> answer) {
        if (isCompleted.getAndSet(true)) return;
        closings.end();
        whenKnown.accept(answer);
    }

    /// Registers a close listener. This connection closes when its single response arrives.
    @Override
    public void onClosed(Lane target, Runnable whenClosed) {
        closings.add(target, whenClosed);
    }
}
