// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import io.trijet.session.call.Method;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Makes the calls of the gRPC port with gRPC's own Java client.
public final class GrpcStub {
    private GrpcStub() {}

    public static ClientCall<Message, Message> newCall(Channel channel, Method method, CallOptions options) {
        var type = method.isStream()
                ? MethodDescriptor.MethodType.BIDI_STREAMING
                : MethodDescriptor.MethodType.SERVER_STREAMING;
        var described = MethodDescriptor.newBuilder(marshaller(method.request()), marshaller(method.response()))
                .setType(type)
                .setFullMethodName(method.path().substring(1))
                .build();
        return channel.newCall(described, options);
    }

    /// Waits for all responses.
    public static <A> List<A> call(Channel channel, Message request, Class<A> type) {
        var responses = new ArrayList<A>();
        ClientCalls.blockingServerStreamingCall(newCall(channel, Method.of(request), CallOptions.DEFAULT), request)
                .forEachRemaining(response -> responses.add(type.cast(response)));
        return responses;
    }

    /// Sends one request, and completes with the first response. A stream stays open.
    public static CompletableFuture<Message> first(Channel channel, Message request) {
        return first(newCall(channel, Method.of(request), CallOptions.DEFAULT), request);
    }

    public static CompletableFuture<Message> first(ClientCall<Message, Message> call, Message request) {
        var first = new CompletableFuture<Message>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message response) {
                        first.complete(response);
                    }

                    @Override
                    public void onClose(io.grpc.Status status, Metadata trailers) {
                        first.completeExceptionally(status.asException());
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (!Method.of(request).isStream()) call.halfClose();
        return first;
    }

    /// The code in a response of RocketMQ's service.
    public static Code code(Message response) {
        return ((Status) response.getField(response.getDescriptorForType().findFieldByName("status"))).getCode();
    }

    private static MethodDescriptor.Marshaller<Message> marshaller(Message type) {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Message message) {
                return message.toByteString().newInput();
            }

            @Override
            public Message parse(InputStream bytes) {
                try {
                    return type.getParserForType().parseFrom(bytes);
                } catch (InvalidProtocolBufferException e) {
                    throw new IllegalArgumentException(e);
                }
            }
        };
    }
}
