// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.StoredMessage;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Function;

/// The remoting form of an `OperatorRequest`: its code, fields and body, and the decoder of a successful response.
public record WireForm<T>(int code, Fields fields, MemorySegment body, Decoder<T> decoder) {
    @FunctionalInterface
    public interface Decoder<T> {
        T decode(Response response) throws InvalidRequestException;
    }

    static <T> WireForm<T> json(int code, Fields fields, Function<JsonValue, T> read) {
        return new WireForm<>(code, fields, Response.NO_BODY, response -> read.apply(Json.read(response.body())));
    }

    static WireForm<List<StoredMessage>> messages(int code, Fields fields) {
        return new WireForm<>(code, fields, Response.NO_BODY, response -> MessageCodec.decodeAll(response.body()));
    }

    static WireForm<Long> offset(int code, Fields fields) {
        return new WireForm<>(
                code, fields, Response.NO_BODY, response -> response.fields().number("offset"));
    }

    static WireForm<CallOutcome.Applied> change(int code, Fields fields, MemorySegment body) {
        return new WireForm<>(code, fields, body, _ -> new CallOutcome.Applied());
    }

    CallOutcome<T> decode(Result result) {
        if (result.code() != ResponseCode.SUCCESS) return CallOutcome.failure(result);
        try {
            return new CallOutcome.Done<>(decoder.decode(ResultCodec.write(result)));
        } catch (InvalidRequestException | MalformedJsonException | MalformedMessageException e) {
            return new CallOutcome.Unknown<>("cannot decode the response to request " + code + ": " + e.getMessage());
        }
    }
}
