// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.client;

import io.trijet.dispatch.client.SessionConnection.Reply;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.ResponseCode;
import io.trijet.session.call.Call;
import io.trijet.session.call.SessionLane;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The commands that were sent to one client and await its response. Owned by the session lane.
///
/// Each command gets one reply: the client's, or a rejection when it times out.
final class PendingCommands {
    private static final int MAX_COUNT = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Reply LATE =
            new Reply.Rejected(ResponseCode.CONSUME_MSG_TIMEOUT, "the consumer did not respond in time");

    private final SessionLane lane;
    private final Map<String, Consumer<Reply>> byNonce = new HashMap<>();
    private long count;

    PendingCommands(SessionLane lane) {
        this.lane = lane;
    }

    /// Sends a command, which `fill` builds from an empty builder and a nonce. The nonce includes the time, so that
    /// a late response cannot match a command of the client's next session.
    void send(Optional<Call> stream, BiConsumer<TelemetryCommand.Builder, String> fill, Consumer<Reply> then) {
        if (stream.isEmpty())
            then.accept(new Reply.Rejected(ResponseCode.CONSUMER_NOT_ONLINE, "the consumer has no telemetry stream"));
        else if (byNonce.size() >= MAX_COUNT)
            then.accept(new Reply.Rejected(
                    ResponseCode.SYSTEM_BUSY, MAX_COUNT + " requests to this consumer are unanswered; try again"));
        else {
            var nonce = lane.nanos() + "-" + count++;
            byNonce.put(nonce, then);
            lane.after(TIMEOUT.toNanos(), () -> reply(nonce, LATE));
            var command = TelemetryCommand.newBuilder();
            fill.accept(command, nonce);
            stream.get().send(command.build());
        }
    }

    /// Completes the pending command that `response` belongs to. Ignores any other message.
    void received(TelemetryCommand response) {
        var stacks = response.getThreadStackTrace();
        var nonce = switch (response.getCommandCase()) {
            case VERIFY_MESSAGE_RESULT -> response.getVerifyMessageResult().getNonce();
            // The Node.js client responds with the command type instead of the result type.
            case VERIFY_MESSAGE_COMMAND -> response.getVerifyMessageCommand().getNonce();
            default -> stacks.getNonce();
        };
        var code = response.getStatus().getCode();
        if (code == Code.OK) reply(nonce, new Reply.Done(stacks.getThreadStackTrace()));
        else if (code == Code.FAILED_TO_CONSUME_MESSAGE && !response.hasThreadStackTrace())
            reply(nonce, new Reply.NotConsumed());
        else reply(nonce, new Reply.Rejected(ResponseCode.SYSTEM_ERROR, "the consumer has responded with " + code));
    }

    private void reply(String nonce, Reply reply) {
        var then = byNonce.remove(nonce);
        if (then != null) then.accept(reply);
    }
}
