// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import io.trijet.protocol.name.Names;
import java.util.List;
import java.util.OptionalLong;

/// The delivery state of a message in a consumer group. `before` is the number of messages that the group will read
/// first; 0 once it has received this one. The other fields are meaningful only if the group's offset is `known`.
public record MessageDelivery(
        String consumer, boolean known, boolean delivered, long before, int failed, boolean deadLetter) {
    /// Finds the messages of a topic that have this id or key.
    public interface Search<E extends Exception> {
        List<MessagePage.FoundMessage> find(String topic, String text) throws E, InterruptedException;
    }

    /// The answer of `GET /v1/console/trace`: `replicas` have the message, the `others` keep its broker name too, and
    /// do not have it or do not answer. `consumers` may lack groups that consume only `missingBrokerNames`.
    public record Trace(
            List<String> replicas,
            List<String> others,
            List<MessageDelivery> consumers,
            List<String> missingBrokerNames) {}

    /// `next` is the group's next offset in the message's queue; empty if unknown.
    public static MessageDelivery of(String consumer, OptionalLong next, MessagePage.FoundMessage message) {
        if (next.isEmpty()) return new MessageDelivery(consumer, false, false, 0, 0, false);
        boolean isDelivered = next.getAsLong() > message.offset();
        long before = Math.max(0, message.offset() - next.getAsLong());
        return new MessageDelivery(consumer, true, isDelivered, before, 0, false);
    }

    /// With the retries and the dead letter that became of it.
    public static <E extends Exception> MessageDelivery trace(
            ConsolePages.ConsumerPage page, MessagePage.FoundMessage message, Search<E> search)
            throws E, InterruptedException {
        var consumer = page.consumer().consumer();
        var delivery = of(
                consumer,
                page.queues()
                        .map(queues -> OptionalLong.of(next(queues, message)))
                        .orElse(OptionalLong.empty()),
                message);
        var key = message.uniqueKey();
        if (!delivery.delivered || key.isEmpty()) return delivery;
        int failed = search.find(Names.retryTopic(consumer), key.get()).stream()
                .filter(retry -> retry.uniqueKey().equals(key))
                .mapToInt(MessagePage.FoundMessage::tries)
                .max()
                .orElse(0);
        boolean isDead = search.find(Names.deadLetterTopic(consumer), key.get()).stream()
                .anyMatch(letter -> letter.uniqueKey().equals(key));
        return delivery.failed(failed, isDead);
    }

    private static long next(List<ConsolePages.ConsumedQueue> queues, MessagePage.FoundMessage message) {
        return queues.stream()
                .filter(queue -> queue.topic().equals(message.topic())
                        && queue.brokerName().equals(message.brokerName())
                        && queue.queue() == message.queue())
                .mapToLong(ConsolePages.ConsumedQueue::next)
                .findFirst()
                .orElse(0);
    }

    public MessageDelivery failed(int times, boolean isDeadLetter) {
        return new MessageDelivery(consumer, known, delivered, before, times, isDeadLetter);
    }

    /// For people.
    public String describe() {
        if (!known) return "unknown: a broker name is not responding";
        if (!delivered) return "not yet, " + before + " ahead of it";
        if (deadLetter) return "dead-lettered";
        return failed == 0 ? "delivered" : "delivered, failed " + failed + " times";
    }
}
