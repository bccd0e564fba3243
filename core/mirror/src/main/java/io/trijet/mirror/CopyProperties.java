// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The properties of a mirrored message: keys, tag and the application's properties, plus the `Provenance`. Pure.
final class CopyProperties {
    /// The property that holds the number of properties dropped from a mirrored message. The largest ones are
    /// dropped if the mirror's own properties would not fit otherwise.
    static final String LEFT_OUT = "MIRRORED_LEFT_OUT";
    /// The maximum size of a copy's properties, leaving room for those that the destination adds.
    static final int MAX_BYTES = MessageProperties.MAX_BYTES - 256;

    /// The system properties that apply only to the original and are not copied, such as a delay that has elapsed
    /// (RocketMQ: `MessageConst`).
    private static final Set<String> NOT_COPIED = Set.of("""
1ST_POP_TIME ARRIVE_TIME BORN_TIMESTAMP BUYER_ID CLUSTER CONSUME_START_TIME CORRECTION_FLAG CORRELATION_ID
DELAY DLQ_ORIGIN_MESSAGE_ID DLQ_ORIGIN_TOPIC DUP_INFO EXTEND_UNIQ_INFO INNER_MULTI_DISPATCH
INNER_MULTI_QUEUE_OFFSET INSTANCE_ID MAX_OFFSET MAX_RECONSUME_TIMES MIN_OFFSET MQ2_FLAG MSG_REGION MSG_TYPE
ORIGIN_GROUP ORIGIN_MESSAGE_ID PGROUP POP_CK POP_CK_OFFSET PUSH_REPLY_TIME REAL_QID REAL_TOPIC
RECONSUME_TIME REPLY_TO_CLIENT RETRY_TOPIC TIMER_DELAY_LEVEL TIMER_DELAY_MS TIMER_DELAY_SEC
TIMER_DELIVER_MS TIMER_DEL_UNIQKEY TIMER_DEQUEUE_MS TIMER_ENQUEUE_MS TIMER_OUT_MS TIMER_ROLL_TIMES TRACE_ON
TRANSFER_FLAG TRAN_MSG TRAN_PREPARED_QUEUE_OFFSET TRIJET_SENDER TTL WAIT _SYS_MSG_PRIORITY_ __BORNHOST
__CRC32# __LITE_TOPIC MIRRORED_FROM MIRRORED_TOPIC MIRRORED_SENT_AT MIRRORED_STORED_AT MIRRORED_LEFT_OUT
MIRRORED_VIA MIRRORED_AFTER MIRRORED_ID
""".split("\\s+"));

    private CopyProperties() {}

    static MessageProperties of(StoredMessage original, Provenance provenance) {
        var kept = new LinkedHashMap<String, String>();
        original.properties().forEach((name, value) -> {
            if (!NOT_COPIED.contains(name)) kept.put(name, value);
        });
        var marks = provenance.on(original);
        var all = encoded(kept).plus(marks);
        if (all.encodedBytes() <= MAX_BYTES) return all;
        var bySize = new ArrayList<>(kept.keySet());
        bySize.sort(Comparator.comparingInt(name -> pairBytes(name, kept.getOrDefault(name, ""))));
        int count = kept.size();
        for (int over = all.encodedBytes() + LEFT_OUT.length() + 8 - MAX_BYTES; over > 0 && !kept.isEmpty(); ) {
            var name = bySize.removeLast();
            over -= pairBytes(name, String.valueOf(kept.remove(name)));
        }
        return encoded(kept).plus(marks.with(LEFT_OUT, Integer.toString(count - kept.size())));
    }

    private static int pairBytes(String name, String value) {
        return (name + value).getBytes(StandardCharsets.UTF_8).length + 2;
    }

    private static MessageProperties encoded(Map<String, String> properties) {
        var editor = MessageProperties.NONE.edit();
        properties.forEach(editor::setFromClient);
        return editor.build();
    }
}
