// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.ReceiptHandle;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Converts between results and the responses of the remoting protocol (RocketMQ: `SendMessageResponseHeader`,
/// `PopMessageResponseHeader` and their siblings). Pure.
public final class ResultCodec {
    public static final String REGION = "DefaultRegion";

    /// A Trijet-specific header field: a Base64 bit set of the entries in an acknowledgement batch whose receipt
    /// handles are no longer valid.
    private static final String SPENT = "trijetSpent";

    private static final Fields COMMON_SEND_FIELDS = Fields.of("MSG_REGION", REGION, "TRACE_ON", "true");

    private ResultCodec() {}

    public static Response write(Result result) {
        return switch (result) {
            case Response response -> response;
            case Result.Sent sent -> write(sent, Fields.builder());
            case Result.Popped popped -> write(popped);
            case Result.Available(var hasMessages, var isFull) ->
                Response.ok(Fields.builder()
                        .add("hasMsg", hasMessages)
                        .add("pollingFull", isFull)
                        .build());
            case Result.Acknowledged(var spent) ->
                Response.ok(
                        spent.isEmpty()
                                ? Fields.NONE
                                : Fields.of(SPENT, Base64.getEncoder().encodeToString(spent.toByteArray())));
            case Result.Invisible(var popped, var invisible) ->
                Response.ok(times(popped, invisible).build());
            case Result.Routed(var route, var original) ->
                Response.ok(
                        original.map(set -> Fields.of(QueueSet.ORIGINAL_FIELD, set.toString()))
                                .orElse(Fields.NONE),
                        route.encode());
            case Result.Throttled _, Result.Unknown _ ->
                throw new IllegalArgumentException(result + " has no response");
        };
    }

    /// Encodes a send response. Its fields are a view of the builder's buffer.
    static Response write(Result.Sent sent, Fields.Builder fields) {
        fields.add("msgId", sent.ids())
                .add("queueId", sent.queueId())
                .add("queueOffset", sent.queueOffset())
                .addAll(COMMON_SEND_FIELDS);
        if (sent.transactionId() != null) fields.add("transactionId", sent.transactionId());
        if (sent.recallHandle() != null) fields.add("recallHandle", sent.recallHandle());
        return new Response(sent.code(), sent.remark(), fields.view(), Response.NO_BODY);
    }

    /// Encodes a pop response, with the fields from which clients build receipt handles.
    private static Response write(Result.Popped popped) {
        var offsets = new LinkedHashMap<Integer, List<String>>();
        for (var message : popped.messages()) {
            offsets.computeIfAbsent(MessageCodec.queueId(message, 0), _ -> new ArrayList<>())
                    .add(Long.toString(MessageCodec.queueOffset(message, 0)));
        }
        var starts = new StringJoiner(";");
        var places = new StringJoiner(";");
        offsets.forEach((queueId, ofQueue) -> {
            var begin = ReceiptHandle.RETRY_MARK + " " + queueId + " ";
            starts.add(begin + ofQueue.getFirst());
            places.add(begin + String.join(",", ofQueue));
        });
        var fields = times(popped.poppedMillis(), popped.invisibleMillis())
                .add("restNum", popped.left())
                .add("startOffsetInfo", starts.toString())
                .add("msgOffsetInfo", places.toString());
        return Response.ok(fields.build(), HeapBytes.concat(popped.messages()));
    }

    private static Fields.Builder times(long poppedMillis, long invisibleMillis) {
        return Fields.builder()
                .add("popTime", poppedMillis)
                .add("invisibleTime", invisibleMillis)
                .add("reviveQid", ReceiptHandle.REVIVE_QUEUE);
    }

    /// Decodes a response frame from another member. The result holds no reference to `frame`.
    public static Result read(Request request, MemorySegment frame, Limits limits) {
        try {
            var own = HeapBytes.copyOf(frame);
            return read(request, Response.of(FrameCodec.decode(own, limits)));
        } catch (MalformedFrameException
                | InvalidRequestException
                | MalformedJsonException
                | MalformedMessageException
                | IllegalArgumentException e) {
            return new Result.Unknown("cannot decode the leader's response: " + e.getMessage());
        }
    }

    private static Result read(Request request, Response response) throws InvalidRequestException {
        var fields = response.fields();
        if (request instanceof Request.Send && fields.get("msgId") != null) return sent(response);
        if (response.code() != ResponseCode.SUCCESS) return response;
        return switch (request) {
            case Request.Pop _ ->
                new Result.Popped(
                        fields.number("popTime"),
                        fields.number("invisibleTime"),
                        fields.number("restNum"),
                        split(response.body()));
            case Request.Notification _ ->
                new Result.Available(fields.flag("hasMsg", false), fields.flag("pollingFull", false));
            case Request.AcknowledgeBatch _ ->
                new Result.Acknowledged(BitSet.valueOf(Base64.getDecoder().decode(fields.text(SPENT, ""))));
            case Request.ChangeInvisibleTime _ ->
                new Result.Invisible(fields.number("popTime"), fields.number("invisibleTime"));
            case CatalogRequest.RouteOfTopic _ -> routed(response);
            default -> response;
        };
    }

    private static Result.Sent sent(Response response) throws InvalidRequestException {
        var fields = response.fields();
        return new Result.Sent(
                response.code(),
                response.remark(),
                fields.integer("queueId"),
                fields.number("queueOffset"),
                Stream.of(fields.text("msgId").split(",", -1))
                        .map(MessageId::parse)
                        .toList(),
                fields.get("transactionId"),
                fields.get("recallHandle"));
    }

    /// Decodes a successful route response.
    public static Result.Routed routed(Response response) {
        return new Result.Routed(
                TopicRoute.fromJson(Json.read(response.body())),
                response.fields().optionalText(QueueSet.ORIGINAL_FIELD).flatMap(QueueSet::parse));
    }

    static List<MemorySegment> split(MemorySegment body) {
        var messages = new ArrayList<MemorySegment>();
        for (long at = 0; at < body.byteSize(); at += messages.getLast().byteSize()) {
            MessageCodec.check(body, at);
            messages.add(body.asSlice(at, MessageCodec.storedBytes(body, at)));
        }
        return messages;
    }
}
