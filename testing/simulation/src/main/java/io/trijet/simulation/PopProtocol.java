// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.simulation.checker.ClientCall;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/// Encodes POP requests and their follow-ups as the official clients do, and decodes the responses.
final class PopProtocol {
    private static final long TIMEOUT_NANOS = 2 * RunPlan.SECOND;

    private PopProtocol() {}

    /// A popped message and the time in its handle, which distinguishes one attempt from the next.
    record Popped(ClientCall.Given given, long poppedMillis, long invisibleMillis) {
        String handle() {
            var queue = given.queue();
            long offset = given.message().queueOffset();
            return new ReceiptHandle(offset, poppedMillis, invisibleMillis, queue.broker(), queue.queueId(), offset)
                    .write();
        }

        /// Returns this message with the new receipt handle from the response to a change of its invisible
        /// time.
        Popped after(Frame answer) {
            return new Popped(
                    given,
                    SimulatedConsumer.number(answer, "popTime"),
                    SimulatedConsumer.number(answer, "invisibleTime"));
        }
    }

    /// Builds a request that pops from any queue of the group's topic on the broker.
    static SimulatedClient.RequestSpec pop(
            PopGroup group, String broker, int messages, long invisibleMillis, long pollMillis) {
        var fields = SimulatedConsumer.queueFields(group.groupName(), new QueueId(broker, group.topic(), -1))
                .add("maxMsgNums", messages)
                .add("invisibleTime", invisibleMillis)
                .add("pollTime", pollMillis)
                .add("bornTime", 0)
                // Version 5 clients always ask to start at the end.
                .add("initMode", group == PopGroup.RETURNING ? 1 : 0);
        if (group == PopGroup.SELECTIVE) fields.add("expType", "SQL92").add("exp", PopGroup.FILTER);
        return ask(RequestCode.POP_MESSAGE, fields.build());
    }

    static List<Popped> popped(String broker, Frame answer) {
        var stored = answer.body();
        List<Popped> all = new ArrayList<>();
        for (long at = 0; at < stored.byteSize(); at += MessageCodec.storedBytes(stored, at)) {
            var queue = new QueueId(broker, MessageCodec.topic(stored, at), MessageCodec.queueId(stored, at));
            int attempt = 1 + MessageCodec.reconsumeTimes(stored, at);
            var given = new ClientCall.Given(queue, MessageBodies.message(stored, at), attempt);
            all.add(new Popped(
                    given,
                    SimulatedConsumer.number(answer, "popTime"),
                    SimulatedConsumer.number(answer, "invisibleTime")));
        }
        return all;
    }

    static SimulatedClient.RequestSpec acknowledge(String group, Popped message) {
        return ask(RequestCode.ACK_MESSAGE, receipt(group, message).build());
    }

    static SimulatedClient.RequestSpec postpone(String group, Popped message, long invisibleMillis) {
        var fields = receipt(group, message).add("invisibleTime", invisibleMillis);
        return ask(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, fields.build());
    }

    private static Fields.Builder receipt(String group, Popped message) {
        return SimulatedConsumer.queueFields(group, message.given.queue())
                .add("offset", message.given.message().queueOffset())
                .add("extraInfo", message.handle());
    }

    /// Builds a batch acknowledgement. `messages` must not be empty, and must all be from one broker.
    static SimulatedClient.RequestSpec acknowledgeAll(String group, List<Popped> messages) {
        var broker = messages.getFirst().given.queue().broker();
        var body = JsonObject.builder()
                .put("brokerName", broker)
                .put("acks", messages, message -> entry(group, message))
                .build();
        return new SimulatedClient.RequestSpec(
                RequestCode.BATCH_ACK_MESSAGE, Fields.of("bname", broker), Json.writeBytes(body), TIMEOUT_NANOS);
    }

    private static JsonObject entry(String group, Popped message) {
        var first = new BitSet();
        first.set(0);
        return JsonObject.builder()
                .put("c", group)
                .put("t", message.given.queue().topic())
                .put("q", message.given.queue().queueId())
                .put("so", message.given.message().queueOffset())
                .put("pt", message.poppedMillis)
                .put("b", Base64.getEncoder().encodeToString(first.toByteArray()))
                .build();
    }

    private static SimulatedClient.RequestSpec ask(int code, Fields fields) {
        return new SimulatedClient.RequestSpec(code, fields, Response.NO_BODY, TIMEOUT_NANOS);
    }
}
