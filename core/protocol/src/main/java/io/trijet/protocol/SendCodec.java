// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.Names;
import java.lang.foreign.MemorySegment;
import java.util.OptionalInt;

/// Decodes and encodes send requests. The short form (310, 320, 325) is the frequent one and takes a single pass over
/// its one-letter fields.
///
/// Cost: three short strings, the properties' bytes and the record.
final class SendCodec {
    private static final String[] NAMES = {
        "producerGroup", "topic", "defaultTopic", "defaultTopicQueueNums", "queueId", "sysFlag", "bornTimestamp", "flag"
    };
    private static final int ALL_REQUIRED = (1 << NAMES.length) - 1;

    private int seen;
    private String producerGroup = "";
    private String topic = "";
    private String defaultTopic = "";
    private int defaultTopicQueues;
    private int queueId;
    private int sysFlag;
    private long bornTimestamp;
    private int flag;
    private MessageProperties properties = MessageProperties.NONE;
    private int reconsumeTimes;
    private OptionalInt maxReconsumeTimes = OptionalInt.empty();
    private boolean isBatch;

    private SendCodec() {}

    /// Decodes the short form (codes 310, 320 and 325), with fields `a` to `m` (RocketMQ:
    /// `SendMessageRequestHeaderV2`).
    static Request.Send decodeShort(Fields fields, MemorySegment body) throws InvalidRequestException {
        return new SendCodec().read(fields, body);
    }

    static Request.Send decodeBatch(Fields fields, MemorySegment body) throws InvalidRequestException {
        var decoder = new SendCodec();
        decoder.isBatch = true;
        return decoder.read(fields, body);
    }

    private Request.Send read(Fields fields, MemorySegment body) throws InvalidRequestException {
        for (var cursor = fields.cursor(); cursor.next(); ) {
            if (cursor.nameLength() == 1) readShort(cursor);
        }
        return finish(body);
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

    private void readShort(FieldCursor field) throws InvalidRequestException {
        char name = field.nameStart();
        if (name >= 'a' && name <= 'h') {
            seen |= 1 << (name - 'a');
            readRequired(name, field);
            return;
        }
        switch (name) {
            case 'i' -> properties = MessageProperties.ofEncoded(field.valueBytes());
            case 'j' -> reconsumeTimes = field.intValue();
            case 'l' -> maxReconsumeTimes = OptionalInt.of(field.intValue());
            case 'm' -> isBatch |= field.booleanValue();
            default -> {}
        }
    }

    private void readRequired(char name, FieldCursor field) throws InvalidRequestException {
        switch (name) {
            case 'a' -> producerGroup = field.value();
            case 'b' -> topic = field.value();
            case 'c' -> defaultTopic = field.valueIs(Names.TEMPLATE_TOPIC) ? Names.TEMPLATE_TOPIC : field.value();
            case 'd' -> defaultTopicQueues = field.intValue();
            case 'e' -> queueId = field.intValue();
            case 'f' -> sysFlag = field.intValue();
            case 'g' -> bornTimestamp = field.longValue();
            default -> flag = field.intValue();
        }
    }

    private Request.Send finish(MemorySegment body) throws InvalidRequestException {
        if (seen != ALL_REQUIRED) {
            int missing = Integer.numberOfTrailingZeros(~seen);
            throw Fields.missing((char) ('a' + missing) + " (" + NAMES[missing] + ")");
        }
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
}
