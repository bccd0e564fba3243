// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageQueue;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Messages printed by `trijet log messages`, to be resent. Each goes to its original queue if that still exists, which
/// preserves the order within the queue, and keeps its unique key, by which consumers can recognize it.
record SavedMessages(Path file, long skip) {
    /// The properties that are removed before resending: those that the original broker added, and those that would
    /// delay the message again or make it wait forever for its transaction.
    private static final Set<String> LEFT_OUT = Set.of(
            MessageConst.PROPERTY_MSG_REGION,
            MessageConst.PROPERTY_TRACE_SWITCH,
            MessageConst.PROPERTY_CLUSTER,
            MessageConst.PROPERTY_DELAY_TIME_LEVEL,
            MessageConst.PROPERTY_TIMER_DELAY_SEC,
            MessageConst.PROPERTY_TIMER_DELAY_MS,
            MessageConst.PROPERTY_TIMER_DELIVER_MS,
            MessageConst.PROPERTY_TRANSACTION_PREPARED);

    /// The result of resending. `stopped` is the reason for stopping early; empty if all messages were sent.
    record Resent(long acknowledged, long lines, String stopped) {
        String toText() {
            var text = "resent " + acknowledged + " messages\n";
            return stopped.isEmpty() ? text : text + stopped + "; resume with --skip " + lines + "\n";
        }
    }

    /// Resends the file's messages in order. Stops at the first unacknowledged one, so that resuming there repeats
    /// no acknowledged message.
    Resent sendAll(DefaultMQProducer producer) throws Failure, InterruptedException {
        var queues = new HashMap<String, Collection<MessageQueue>>();
        long number = 0;
        long acknowledged = 0;
        try (var lines = Files.newBufferedReader(file)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                number++;
                if (number <= skip || line.isBlank()) continue;
                var why = send(producer, queues, parse(line, number));
                if (!why.isEmpty()) return new Resent(acknowledged, number - 1, "line " + number + ": " + why);
                acknowledged++;
            }
        } catch (IOException e) {
            throw new Failure(ExitCode.USAGE, file + " cannot be read: " + e.getMessage(), "check --file", e);
        }
        return new Resent(acknowledged, number, "");
    }

    private JsonNode parse(String line, long number) throws Failure {
        try {
            var parsed = JsonMapper.shared().readTree(line);
            if (parsed.path("stored").isString()) return parsed;
        } catch (JacksonException _) {
            // Reported below, like a line that is valid JSON but not a message.
        }
        throw new Failure(
                ExitCode.USAGE,
                "line " + number + " of " + file + " is not a message in the format of 'trijet log messages'",
                "this line and the following ones were not sent; resume after it with --skip " + number);
    }

    /// Resends one message. Returns an empty string if it was acknowledged, and the error otherwise.
    private static String send(DefaultMQProducer producer, Map<String, Collection<MessageQueue>> queues, JsonNode line)
            throws InterruptedException {
        ByteBuffer stored;
        try {
            stored = ByteBuffer.wrap(
                    Base64.getDecoder().decode(line.path("stored").asString("")));
        } catch (IllegalArgumentException _) {
            return "the message is not valid Base64";
        }
        var saved = MessageDecoder.decode(stored, true, true);
        if (saved == null) return "the message is corrupt";
        var message = copyForResend(saved);
        try {
            var queue =
                    new MessageQueue(saved.getTopic(), line.path("brokerName").asString(""), saved.getQueueId());
            if (!queues.containsKey(saved.getTopic())) queues.put(saved.getTopic(), queues(producer, saved.getTopic()));
            boolean isThere = queues.getOrDefault(saved.getTopic(), Set.of()).contains(queue);
            var result = isThere ? producer.send(message, queue) : producer.send(message);
            return result.getSendStatus() == SendStatus.SEND_OK ? "" : "stored, but " + result.getSendStatus();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The client throws many exception types.
            return SendCommand.reason(e);
        }
    }

    /// Returns a copy of the saved message that can be sent as a new, normal message.
    static Message copyForResend(Message saved) {
        var message = new Message(saved.getTopic(), saved.getBody());
        var properties = new HashMap<>(saved.getProperties());
        properties.keySet().removeAll(LEFT_OUT);
        MessageAccessor.setProperties(message, properties);
        message.setFlag(saved.getFlag());
        return message;
    }

    /// Returns the topic's writable queues; none if it does not exist yet, because a send may create it. Any other
    /// error is thrown: without the queues, the messages would lose their order.
    static Collection<MessageQueue> queues(DefaultMQProducer producer, String topic) throws MQClientException {
        try {
            return producer.fetchPublishMessageQueues(topic);
        } catch (MQClientException e) {
            if (e.getCause() instanceof MQClientException cause
                    && cause.getResponseCode() == ResponseCode.TOPIC_NOT_EXIST) return Set.of();
            throw e;
        }
    }
}
