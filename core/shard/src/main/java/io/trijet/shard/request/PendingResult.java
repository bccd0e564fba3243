// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Address;
import io.trijet.environment.Lane;
import io.trijet.protocol.Result;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The connection and the reply of one submitted request. Thread-safe.
///
/// The listener receives one result, on the responding thread: `Unknown` if the connection is closed first.
public final class PendingResult implements ValueConnection, Consumer<Result> {
    private final Address remote;
    private final Consumer<Result> listener;
    private final AtomicBoolean isKnown = new AtomicBoolean();
    private final CloseListeners closings = new CloseListeners();

    public PendingResult(Address remote, Consumer<Result> listener) {
        this.remote = remote;
        this.listener = listener;
    }

    @Override
    public void accept(Result result) {
        if (isKnown.getAndSet(true)) return;
        closings.end();
        listener.accept(result);
    }

    /// Signals that the sender has disconnected, so that the request can stop waiting. The listener still receives
    /// a result.
    public void hangUp() {
        closings.end();
    }

    @Override
    public Address remote() {
        return remote;
    }

    @Override
    public void close(String why) {
        accept(new Result.Unknown(why));
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        closings.add(lane, whenClosed);
    }
}
