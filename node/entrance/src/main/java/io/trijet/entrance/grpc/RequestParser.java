// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Parses gRPC requests within a bound on their fields. Any thread.
///
/// A field of two bytes can become an object of fifty, so the limit on a request's size alone does not bound its
/// memory. Unknown fields are dropped for the same reason.
public final class RequestParser<Q> implements MethodDescriptor.Marshaller<Q> {
    /// Of one request, at all levels.
    public static final int MAX_FIELDS = 65_536;

    private final MethodDescriptor.PrototypeMarshaller<Q> standard;
    private final Descriptor type;
    private final Parser<? extends Message> parser;

    RequestParser(MethodDescriptor<Q, ?> method) {
        standard = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        var prototype = (Message) Objects.requireNonNull(standard.getMessagePrototype());
        type = prototype.getDescriptorForType();
        parser = DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
    }

    /// The same service with this parser for all its requests.
    static ServerServiceDefinition install(ServerServiceDefinition service) {
        var bounded =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        for (var method : service.getMethods()) bounded.addMethod(install(method));
        return bounded.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> install(ServerMethodDefinition<Q, A> method) {
        var known = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                known.toBuilder(new RequestParser<>(known), known.getResponseMarshaller())
                        .build(),
                method.getServerCallHandler());
    }

    @Override
    public InputStream stream(Q request) {
        return standard.stream(request);
    }

    /// Null for a request that is malformed or has too many fields, which `CallBoundary` rejects. The library would
    /// log an exception with its stack, once for each such request.
    @Override
    public @Nullable Q parse(InputStream stream) {
        try {
            var bytes = UnsafeByteOperations.unsafeWrap(read(stream));
            if (countFields(bytes.newCodedInput(), type) > MAX_FIELDS) return null;
            var input = bytes.newCodedInput();
            input.enableAliasing(true); // A message's body is not copied.
            return standard.getMessageClass().cast(parser.parseFrom(input));
        } catch (IOException _) {
            return null;
        }
    }

    private static byte[] read(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) return stream.readAllBytes();
        var bytes = new byte[stream.available()];
        if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) throw new IOException("a request ends early");
        return bytes;
    }

    /// Recurses only as deep as the contract nests its types, none of which contains itself.
    private static int countFields(CodedInputStream input, Descriptor type) throws IOException {
        int count = 0;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            count++;
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean isNested = field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (isNested) {
                int outer = input.pushLimit(input.readRawVarint32());
                count += countFields(input, field.getMessageType());
                input.popLimit(outer);
            } else if (!input.skipField(tag)) {
                throw new InvalidProtocolBufferException("a group ends that has not begun");
            }
        }
        return count;
    }
}
