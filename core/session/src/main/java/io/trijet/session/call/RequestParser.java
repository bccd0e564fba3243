// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Optional;

/// Parses gRPC requests, with a limit on the number of fields. Thread-safe.
///
/// A field of two bytes can become an object of fifty, so the limit on a request's size alone does not bound its
/// memory. Unknown fields are dropped for the same reason.
public final class RequestParser {
    /// The maximum number of fields in one request, including nested fields.
    public static final int MAX_FIELDS = 65_536;

    private static final int MIN_FIELD_BYTES = 2;
    private static final int HEAP_BYTES_PER_FIELD = 48;

    private RequestParser() {}

    /// Parses a request; returns empty if it is malformed or has too many fields. Message bodies in the result are
    /// views of `request`.
    public static Optional<Message> parse(Method method, byte[] request) {
        var bytes = UnsafeByteOperations.unsafeWrap(request);
        var type = method.request();
        try {
            boolean mayHaveTooMany = request.length > MIN_FIELD_BYTES * MAX_FIELDS;
            if (mayHaveTooMany && countFields(bytes.newCodedInput(), type.getDescriptorForType()) > MAX_FIELDS)
                return Optional.empty();
            var input = bytes.newCodedInput();
            input.enableAliasing(true);
            return Optional.of(
                    DiscardUnknownFieldsParser.wrap(type.getParserForType()).parseFrom(input));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Estimates the heap that `parse` allocates in addition to the request's bytes. Returns 0 for a request that
    /// `parse` rejects.
    public static long objectBytes(Method method, byte[] request) {
        try {
            int count = countFields(
                    CodedInputStream.newInstance(request), method.request().getDescriptorForType());
            return count > MAX_FIELDS ? 0 : (long) HEAP_BYTES_PER_FIELD * count;
        } catch (IOException _) {
            return 0;
        }
    }

    /// Counts fields, stopping once the count exceeds `MAX_FIELDS`. The recursion is bounded because the schema has
    /// no recursive types. The schema has no protobuf groups either, so fields inside a group are treated as
    /// unknown.
    private static int countFields(CodedInputStream input, Descriptor type) throws IOException {
        int count = 0;
        int groupDepth = 0;
        while (count <= MAX_FIELDS && !input.isAtEnd()) {
            count++;
            int tag = input.readTag();
            int wireType = WireFormat.getTagWireType(tag);
            var field = groupDepth > 0 ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = input.pushLimit(input.readRawVarint32());
                count += countFields(input, field.getMessageType());
                input.popLimit(outer);
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                groupDepth++;
            } else if (wireType == WireFormat.WIRETYPE_END_GROUP && groupDepth > 0) {
                groupDepth--;
            } else if (!input.skipField(tag)) {
                throw new InvalidProtocolBufferException("end-group tag without a matching start");
            }
        }
        return count;
    }
}
