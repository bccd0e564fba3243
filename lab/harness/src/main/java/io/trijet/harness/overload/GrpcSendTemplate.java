// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SystemProperties;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.apache.rocketmq.shaded.com.google.protobuf.Timestamp;

/// The headers and the request of the `SendMessage` calls on one connection, encoded once. Used by one thread.
///
/// The first call adds the constant headers to the HPACK table (RFC 7541), and later calls refer to them.
final class GrpcSendTemplate {
    private static final int LITERAL = 0;
    private static final int LITERAL_WITH_INDEXING = 0x40;
    private static final int INDEXED = 0x80;
    private static final int STATIC_TABLE_ENTRIES = 61;
    private static final String ID_MARK = "?".repeat(16);

    private final List<Map.Entry<String, String>> constantHeaders;
    private final ByteString body;
    private boolean isIndexed;
    private long encodedMillis;
    private byte[] request = new byte[0];
    private int idAt;

    GrpcSendTemplate(String endpoint, int bodyBytes) {
        this.body = ByteString.copyFrom(NumberedBody.blank(bodyBytes));
        this.constantHeaders = List.of(
                Map.entry(":method", "POST"),
                Map.entry(":scheme", "http"),
                Map.entry(":authority", endpoint),
                Map.entry(":path", "/apache.rocketmq.v2.MessagingService/SendMessage"),
                Map.entry("content-type", "application/grpc"),
                Map.entry("te", "trailers"),
                Map.entry("x-mq-language", "JAVA"),
                Map.entry("x-mq-client-id", "lean-" + UUID.randomUUID()));
    }

    byte[] headers(long timeoutMillis) {
        var block = new ByteArrayOutputStream();
        if (isIndexed)
            for (int i = constantHeaders.size(); i > 0; i--) block.write(INDEXED | (STATIC_TABLE_ENTRIES + i));
        else
            for (var header : constantHeaders)
                literal(block, LITERAL_WITH_INDEXING, header.getKey(), header.getValue());
        isIndexed = true;
        literal(block, LITERAL, "grpc-timeout", timeoutMillis + "m");
        return block.toByteArray();
    }

    /// Writes an HPACK literal header. Name and value must each be shorter than 127 characters.
    private static void literal(ByteArrayOutputStream block, int kind, String name, String value) {
        block.write(kind);
        for (var text : List.of(name, value)) {
            block.write(text.length());
            block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// Returns the length-prefixed request, which is valid until the next call. The request is re-encoded when the
    /// born timestamp changes.
    byte[] request(int offerId, int number, long bornMillis) {
        if (bornMillis != encodedMillis) encode(bornMillis);
        var id = HexFormat.of().toHexDigits((long) offerId << 32 | number).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(id, 0, request, idAt, id.length);
        return NumberedBody.mark(request, offerId, number);
    }

    private void encode(long bornMillis) {
        var born =
                Timestamp.newBuilder().setSeconds(bornMillis / 1_000).setNanos((int) (bornMillis % 1_000) * 1_000_000);
        var properties = SystemProperties.newBuilder()
                .setMessageId("01" + "0".repeat(16) + ID_MARK)
                .setMessageType(MessageType.NORMAL)
                .setBodyEncoding(Encoding.IDENTITY)
                .setBornTimestamp(born);
        var message = Message.newBuilder()
                .setTopic(Resource.newBuilder().setName(GeneratorPlan.TOPIC))
                .setSystemProperties(properties)
                .setBody(body);
        var bytes = SendMessageRequest.newBuilder().addMessages(message).build().toByteArray();
        request = ByteBuffer.allocate(LeanGrpcChannel.PREFIX_BYTES + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
        idAt = new String(request, StandardCharsets.ISO_8859_1).indexOf(ID_MARK);
        encodedMillis = bornMillis;
    }
}
