// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageId;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Responds to a producer once the outcome of its messages is known. Message ids are created for the response.
final class SendAnswer implements AppendListener {

    private final Exchange exchange;
    private final int queueId;
    private final MessageWriter.Stored stored;
    private final @Nullable String transactionId;
    private final @Nullable String recallHandle;

    SendAnswer(
            Exchange exchange,
            int queueId,
            MessageWriter.Stored stored,
            @Nullable String transactionId,
            @Nullable String recallHandle) {
        this.transactionId = transactionId;
        this.recallHandle = recallHandle;
        this.exchange = exchange;
        this.queueId = queueId;
        this.stored = stored;
    }

    @Override
    public void reported(AppendOutcome outcome) {
        switch (outcome) {
            case SAFE -> answer(ResponseCode.SUCCESS, null);
            case NO_REPLICA ->
                answer(
                        ResponseCode.SLAVE_NOT_AVAILABLE,
                        "stored on this node only: no slave is connected; it is served once a slave has it");
            case REPLICA_TIMEOUT ->
                answer(ResponseCode.FLUSH_SLAVE_TIMEOUT, "stored on this node; no slave confirmed it in time");
            case FLUSH_TIMEOUT ->
                answer(ResponseCode.FLUSH_DISK_TIMEOUT, "written on this node; its disk did not confirm it in time");
            case UNKNOWN -> exchange.abandon("leadership was lost while a send was pending: its outcome is unknown");
        }
    }

    private void answer(int code, @Nullable String remark) {
        var ids = new ArrayList<MessageId>(stored.count());
        for (int i = 0; i < stored.count(); i++) ids.add(new MessageId(stored.storeHost(), stored.physicalOffset(i)));
        exchange.answer(
                new Result.Sent(code, remark, queueId, stored.firstQueueOffset(), ids, transactionId, recallHandle));
    }
}
