// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Names;
import java.lang.foreign.MemorySegment;
import java.util.OptionalInt;

/// Decodes and encodes send requests. The short form (310, 320, 325) is the frequent one and takes a single pass over
/// its one-letter fields.
///
/// Cost: two short strings and the record. The properties share the bytes of the fields.
final class SendCodec {
    private static final String[] NAMES = {
        "producerGroup", "topic", "defaultTopic", "defaultTopicQueueNums", "queueId", "sysFlag", "bornTimestamp", "flag"
    };
    private static final int ALL_REQUIRED = (1 << NAMES.length) - 1;

    private SendCodec() {}

    /// Decodes the short form (codes 310, 320 and 325), with fields `a` to `m` (RocketMQ:
    /// `SendMessageRequestHeaderV2`).
    static Request.Send decodeShort(Fields fields, MemorySegment body) throws InvalidRequestException {
        return read(fields, body, false);
    }

    static Request.Send decodeBatch(Fields fields, MemorySegment body) throws InvalidRequestException {
        return read(fields, body, true);
    }

    private static Request.Send read(Fields fields, MemorySegment body, boolean hasBatchCode)
            throws InvalidRequestException {
        var producerGroup = "";
        var topic = "";
        var defaultTopic = "";
        int defaultTopicQueues = 0;
        int queueId = 0;
        int sysFlag = 0;
        long bornTimestamp = 0;
        int flag = 0;
        var properties = MessageProperties.NONE;
        int reconsumeTimes = 0;
        var maxReconsumeTimes = OptionalInt.empty();
        boolean isBatch = hasBatchCode;
        int seen = 0;
        for (var field = fields.cursor(); field.next(); ) {
            if (field.nameLength() != 1) continue;
            char name = field.nameStart();
            if (name >= 'a' && name <= 'h') seen |= 1 << (name - 'a');
            switch (name) {
                case 'a' -> producerGroup = field.value();
                case 'b' -> topic = field.value();
                case 'c' -> defaultTopic = field.valueIs(Names.TEMPLATE_TOPIC) ? Names.TEMPLATE_TOPIC : field.value();
                case 'd' -> defaultTopicQueues = field.intValue();
                case 'e' -> queueId = field.intValue();
                case 'f' -> sysFlag = field.intValue();
                case 'g' -> bornTimestamp = field.longValue();
                case 'h' -> flag = field.intValue();
                case 'i' ->
                    properties = MessageProperties.ofEncoded(field.block(), field.valueAt(), field.valueLength());
                case 'j' -> reconsumeTimes = field.intValue();
                case 'l' -> maxReconsumeTimes = OptionalInt.of(field.intValue());
                case 'm' -> isBatch |= field.booleanValue();
                default -> {}
            }
        }
        checkRequired(seen);
        return new Request.Send(
                producerGroup,
                topic,
                defaultTopic,
                defaultTopicQueues,
                queueId,
                sysFlag,
                bornTimestamp,
                flag,
                properties,
                reconsumeTimes,
                maxReconsumeTimes,
                isBatch,
                body);
    }

    /// Rejects a request that lacks a required field. `seen` has a bit for each of `NAMES` that is present.
    private static void checkRequired(int seen) throws InvalidRequestException {
        if (seen == ALL_REQUIRED) return;
        int missing = Integer.numberOfTrailingZeros(~seen);
        throw Fields.missing((char) ('a' + missing) + " (" + NAMES[missing] + ")");
    }

    /// Decodes the long form (codes 10 and 324), with full field names (RocketMQ: `SendMessageRequestHeader`).
    static Request.Send decodeLong(Fields fields, MemorySegment body) throws InvalidRequestException {
        return new Request.Send(
                fields.text(NAMES[0]),
                fields.text(NAMES[1]),
                fields.text(NAMES[2]),
                fields.integer(NAMES[3]),
                fields.integer(NAMES[4]),
                fields.integer(NAMES[5]),
                fields.number(NAMES[6]),
                fields.integer(NAMES[7]),
                MessageProperties.ofEncoded(fields.text("properties", "")),
                fields.integer("reconsumeTimes", 0),
                fields.optionalInteger("maxReconsumeTimes"),
                fields.flag("batch", false),
                body);
    }

    /// Encodes the header fields in the short form.
    static void encode(Request.Send send, Fields.Builder fields) {
        fields.add("a", send.producerGroup())
                .add("b", send.topic())
                .add("c", send.defaultTopic())
                .add("d", send.defaultTopicQueues())
                .add("e", send.queueId())
                .add("f", send.sysFlag())
                .add("g", send.bornTimestamp())
                .add("h", send.flag())
                .add("i", send.properties().encodedText())
                .add("j", send.reconsumeTimes())
                .add("m", send.isBatch());
        send.maxReconsumeTimes().ifPresent(times -> fields.add("l", times));
    }
}
