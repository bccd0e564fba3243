// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Context;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Executor;

/// A gRPC client's connection to the broker, whose code runs on `executor` and never within a task of a lane. Any
/// thread. Two for the same client are equal.
record DetachedConnection(Connection client, Executor executor) implements Connection {
    @Override
    public Address remote() {
        return client.remote();
    }

    @Override
    public void push(MemorySegment bytes) {
        push(bytes, MemorySegment.NULL, () -> {});
    }

    @Override
    public void push(MemorySegment head, MemorySegment body, Runnable whenDone) {
        var whole = MemorySegment.ofArray(new byte[Math.toIntExact(head.byteSize() + body.byteSize())]);
        MemorySegment.copy(head, 0, whole, 0, head.byteSize());
        MemorySegment.copy(body, 0, whole, head.byteSize(), body.byteSize());
        whenDone.run();
        later(() -> client.push(whole));
    }

    @Override
    public void close(String why) {
        later(() -> client.close(why));
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        client.onClosed(lane, whenClosed);
    }

    /// The broker may be serving another client's call just now; the task is not part of that.
    private void later(Runnable task) {
        Context.ROOT.run(() -> executor.execute(task));
    }
}
