// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.name.ClientVersion;
import io.trijet.protocol.name.Language;

/// Decides which failed send-backs get no response. Pure.
///
/// The Go remoting client takes any response to a send-back for success, and commits past the message
/// (`pushConsumer.sendMessageBack` in 2.1.2). After a timeout it keeps the message and consumes it again. Closing the
/// connection would not end its wait sooner, and would make its other requests time out too.
final class FailedSendBacks {
    /// Forwarded requests of version 5 clients carry their language too, but with the node's version.
    private static final int VERSION_5 = ClientVersion.number("5.0.0");

    private FailedSendBacks() {}

    /// Returns true if the result is a failure that would lose the message if the client took it for success.
    static boolean wouldBeMisread(ArrivedRequest request, Result result) {
        return wouldBeMisread(request.command().code(), request.format(), result);
    }

    static boolean wouldBeMisread(int requestCode, ReplyFormat client, Result result) {
        return requestCode == RequestCode.CONSUMER_SEND_MSG_BACK
                && client.language() == Language.GO
                && client.version() < VERSION_5
                && isStillOwed(result);
    }

    /// Returns true if the group must still receive the message after this result. The send-back of a message that
    /// is gone must end, because it would otherwise block its queue.
    private static boolean isStillOwed(Result result) {
        return switch (result.code()) {
            case ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.NO_PERMISSION -> true;
            // The retry is too large to store, so only the consumer can repeat the message.
            case ResponseCode.MESSAGE_ILLEGAL -> true;
            case ResponseCode.SYSTEM_ERROR -> !GoneMessages.isGone(result);
            default -> false;
        };
    }
}
