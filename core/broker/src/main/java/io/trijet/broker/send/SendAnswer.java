// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageId;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Write;
import io.trijet.shard.append.WriteResult;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Responds to a producer once the outcome of its messages is known. Message ids are created for the response.
///
/// It is its own guarded step, so that a send needs no further object for that.
final class SendAnswer implements AppendListener, Runnable {
    private final Exchange exchange;
    private final int queueId;
    private final MessageWriter.Stored stored;
    private final @Nullable String transactionId;
    private final @Nullable String recallHandle;
    private WriteResult result = WriteResult.SUCCEEDED;

    SendAnswer(Exchange exchange, AcceptedSend send, MessageWriter.Stored stored, String shard) {
        this.exchange = exchange;
        this.stored = stored;
        queueId = send.queueId();
        transactionId = send.transactionId();
        recallHandle = send.recallHandle(shard);
    }

    @Override
    public void reported(AppendOutcome outcome) {
        result = Write.SEND.resultOf(outcome);
        exchange.guard(this);
    }

    /// Responds with the reported outcome, or with success if none was reported.
    @Override
    public void run() {
        switch (result) {
            case WriteResult.Succeeded _ -> answer(ResponseCode.SUCCESS, null);
            case WriteResult.Uncommitted(var status) -> answer(status.code(), status.remark());
            case WriteResult.Unknown(var why) -> exchange.abandon(why);
        }
    }

    private void answer(int code, @Nullable String remark) {
        var ids = new ArrayList<MessageId>(stored.count());
        for (int i = 0; i < stored.count(); i++) ids.add(new MessageId(stored.storeHost(), stored.physicalOffset(i)));
        exchange.answer(
                new Result.Sent(code, remark, queueId, stored.firstQueueOffset(), ids, transactionId, recallHandle));
    }
}
