// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.name.Language;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;

/// A POP consumer group on queue 0 of a topic of one broker name, with many requests in flight.
record PoppingGroup(RawClient client, String topic, String group) {
    private static final int BATCH = 100;
    private static final int MESSAGE_BYTES = 23;
    private static final int POPS_IN_FLIGHT = 64;
    private static final long INVISIBLE_MILLIS = 3_600_000;

    /// A popped message.
    record Held(long offset, long poppedMillis) {}

    static void requireDone(List<Frame> responses) {
        for (var response : responses)
            if (response.code() != 0) throw new AssertionError(response.code() + " " + response.remark());
    }

    /// Sends a multiple of 10,000 messages to the queue.
    void sendBacklog(int count) throws IOException {
        var batch = ByteBuffer.allocate(BATCH * MESSAGE_BYTES);
        for (int at = 0; at < batch.limit(); at += MESSAGE_BYTES)
            batch.putInt(at, MESSAGE_BYTES).putInt(at + 16, 1);
        var fields = Fields.builder()
                .add("a", "raw")
                .add("b", topic)
                .add("c", "TBW102")
                .add("d", 4)
                .add("e", 0)
                .add("f", 0)
                .add("g", 1)
                .add("h", 0)
                .add("m", true);
        var send =
                RawClient.request(RequestCode.SEND_BATCH_MESSAGE, batch.array()).withFields(fields.build());
        for (int sent = 0; sent < count; sent += BATCH * BATCH) requireDone(client.pipeline(BATCH, _ -> send));
    }

    Frame pop() throws IOException {
        return callAll(List.of(popRequest())).getFirst();
    }

    List<Held> popUntilBusy() throws IOException {
        var held = new ArrayList<>(held(pop()));
        for (int before = 0; before < held.size(); ) {
            before = held.size();
            for (var popped : callAll(Collections.nCopies(POPS_IN_FLIGHT, popRequest())))
                if (popped.code() != ResponseCode.SYSTEM_BUSY) held.addAll(held(popped));
        }
        return held;
    }

    static List<Held> held(Frame popped) {
        requireDone(List.of(popped));
        long millis = Long.parseLong(Objects.requireNonNull(popped.fields().get("popTime")));
        var held = new ArrayList<Held>();
        var body = popped.body();
        for (long at = 0; at < body.byteSize(); at += MessageCodec.storedBytes(body, at))
            held.add(new Held(MessageCodec.queueOffset(body, at), millis));
        return held;
    }

    /// Gives each message an invisible time of its own, as a consumer does that cannot process it.
    void fail(List<Held> messages) throws IOException {
        forEach(messages, RequestCode.CHANGE_MESSAGE_INVISIBLETIME);
    }

    void acknowledge(List<Held> messages) throws IOException {
        forEach(messages, RequestCode.ACK_MESSAGE);
    }

    void delete() throws IOException {
        requireDone(List.of(client.call(RawClient.request(
                RequestCode.DELETE_SUBSCRIPTIONGROUP, new byte[0], "groupName", group, "cleanOffset", "true"))));
    }

    private void forEach(List<Held> messages, int code) throws IOException {
        for (var some : messages.stream().gather(Gatherers.windowFixed(2000)).toList())
            requireDone(callAll(
                    some.stream().map(each -> request(code, about(each))).toList()));
    }

    private static Fields.Builder about(Held message) {
        var handle =
                new ReceiptHandle(message.offset, message.poppedMillis, INVISIBLE_MILLIS, "any", 0, message.offset);
        return Fields.builder().add("offset", message.offset).add("extraInfo", handle.write());
    }

    private Frame popRequest() {
        return request(RequestCode.POP_MESSAGE, Fields.builder().add("maxMsgNums", 32));
    }

    private Frame request(int code, Fields.Builder fields) {
        fields.add("consumerGroup", group).add("topic", topic).add("queueId", 0).add("invisibleTime", INVISIBLE_MILLIS);
        // The codes of POP requests do not fit into a binary header.
        return new Frame(
                HeaderEncoding.JSON,
                code,
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                0,
                null,
                fields.build(),
                Response.NO_BODY);
    }

    /// The responses must be too few to make the node stop reading.
    private List<Frame> callAll(List<Frame> requests) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (var request : requests) bytes.write(FrameCodec.encode(request).toArray(ValueLayout.JAVA_BYTE));
        client.write(bytes.toByteArray());
        var responses = new ArrayList<Frame>();
        while (responses.size() < requests.size()) responses.add(client.read());
        return responses;
    }
}
