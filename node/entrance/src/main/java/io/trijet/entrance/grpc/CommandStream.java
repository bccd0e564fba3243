// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.trijet.grpc.wire.TelemetryCommand;

/// The telemetry stream on which a client receives commands. Any thread; commands after its end are dropped.
final class CommandStream {
    private final StreamObserver<TelemetryCommand> client;
    private boolean isOver;

    CommandStream(StreamObserver<TelemetryCommand> client) {
        this.client = client;
        Replies.dropWhenGone(client);
    }

    synchronized void say(TelemetryCommand command) {
        if (!isOver) client.onNext(command);
    }

    synchronized void end() {
        if (isOver) return;
        isOver = true;
        client.onCompleted();
    }

    /// The call has ended by other means: nothing more may be written to it.
    synchronized void abandon() {
        isOver = true;
    }

    synchronized void refuse(Status why) {
        if (isOver) return;
        isOver = true;
        client.onError(why.asRuntimeException());
    }
}
