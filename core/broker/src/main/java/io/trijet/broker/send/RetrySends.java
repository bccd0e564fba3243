// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.cluster.BrokerMetric;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.environment.Meter;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.topic.BrokerTopics;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles sends to a consumer group's retry topic: messages that its consumers have failed to process, which become
/// retries or dead letters, and an operator's redrives of dead letters.
///
/// Owned by the shard's lane. The limits on delayed messages and on the indexes' memory do not apply, because a
/// rejected retry would stay with its consumer and block the queue.
public final class RetrySends {
    /// The shard components that only retries need. `isConsumedInOrder` takes the name of a consumer group.
    public record Parts(
            BrokerTopics topics,
            SubscriptionGroups groups,
            Predicate<String> isConsumedInOrder,
            FeatureLevel level,
            MessageWriter messages,
            RedriveGuard redrives,
            Meter meter) {}

    /// A request. If it was a send-back, `bornHost` is the original producer's address; otherwise it is null.
    private record Arrival(
            Request.Send send, Exchange exchange, @Nullable WireHost bornHost) {
        boolean isSentBack() {
            return bornHost != null;
        }

        boolean isRedrive() {
            return RedriveGuard.isRedrive(send);
        }

        String group() {
            return Names.groupOf(send.topic()).orElseThrow();
        }

        Arrival with(Request.Send other) {
            return new Arrival(other, exchange, bornHost);
        }

        /// Returns the kind of write. It is a `RETRY` if a consumer commits past the original message
        /// unless it gets an error, and repeats that commit at the next leader. The Java client falls
        /// back to a plain send, and ignores its status. A version 5 session likewise repeats its
        /// acknowledgement. The original of a stray retry can be in another shard's log.
        Write write() {
            if (isRedrive()) return Write.SEND;
            var submission = exchange.request().submission();
            boolean isOwnSendBack =
                    isSentBack() && submission != null && submission.principal().isEmpty();
            return isOwnSendBack ? Write.OWN_SEND_BACK : Write.RETRY;
        }
    }

    private final SendSteps shared;
    private final SendWriter writer;
    private final Parts parts;

    public RetrySends(SendSteps shared, Parts parts) {
        this.shared = shared;
        this.parts = parts;
        writer = shared.writer;
    }

    /// Handles a client's own send to a retry topic. Consumers make one if their send-back request has failed.
    void send(Request.Send send, Exchange exchange) {
        if (RedriveGuard.isRedrive(send)) redrive(new Arrival(SendWriter.withOwnBody(send), exchange, null));
        else retry(new Arrival(send, exchange, null));
    }

    /// Handles a message that a consumer could not process, as a send to its group's retry topic.
    public void sendBack(Request.Send send, WireHost bornHost, Exchange exchange) {
        retry(new Arrival(send, exchange, bornHost));
    }

    private void retry(Arrival arrival) {
        validate(arrival, this::retry).ifPresent(accept -> build(arrival, accept));
    }

    /// Stores the copy of a dead letter unless the log has one. The search may have to wait for the disk.
    private void redrive(Arrival arrival) {
        var exchange = arrival.exchange;
        exchange.steps().retaining(arrival.send.body()::byteSize).run(() -> {
            var accept = validate(arrival, this::redrive);
            if (accept.isEmpty()) return;
            parts.redrives
                    .rejection(arrival.send, exchange)
                    .ifPresentOrElse(exchange::answer, () -> build(arrival, accept.get()));
        });
    }

    /// Returns where the message goes. Returns empty if it was rejected, or goes to `again` once its topic exists.
    private Optional<Decision.Accept> validate(Arrival arrival, Consumer<Arrival> again) {
        var facts = shared.admission.factsFor(arrival.send, arrival.write());
        switch (RetrySendRules.decide(arrival.send, facts, groupOf(arrival))) {
            case Decision.Reject rejection -> reject(rejection, arrival);
            case Decision.Accept accept
            when writer.awaitsTopic(accept) ->
                writer.createTopic(arrival.send, accept, arrival.exchange, kept -> again.accept(arrival.with(kept)));
            case Decision.Accept accept -> {
                return Optional.of(accept);
            }
        }
        return Optional.empty();
    }

    private RetrySendRules.@Nullable Group groupOf(Arrival arrival) {
        var name = arrival.group();
        // An operator's redrive of a dead letter does not imply that the consumer group exists.
        var config = arrival.isRedrive() && !parts.groups.exists(name) ? null : parts.groups.find(name);
        if (config == null) return null;
        return new RetrySendRules.Group(
                config,
                parts.topics.find(Names.deadLetterTopic(name)),
                parts.groups.isKnown(name),
                !arrival.isSentBack() && parts.isConsumedInOrder.test(name));
    }

    private void build(Arrival arrival, Decision.Accept accept) {
        int queueId = writer.chooseQueue(accept);
        var bornHost = arrival.bornHost == null
                ? shared.brokerProperties.bornHost(arrival.exchange.connection())
                : arrival.bornHost;
        try {
            var draft = shared.drafts.ofRetry(arrival.send, bornHost, accept, queueId);
            if (isDeadLetter(accept)) draft = FailedMessages.fittedToRecord(draft, parts.messages);
            store(arrival, writer.accepted(accept, queueId, List.of(draft)));
        } catch (IllegalMessageException e) {
            reject(e.rejection(), arrival);
        }
    }

    private static boolean isDeadLetter(Decision.Accept accept) {
        return Names.isDeadLetterTopic(accept.topic().name());
    }

    private void store(Arrival arrival, AcceptedSend accepted) {
        var rejection = shared.admission.admitToLog(accepted);
        if (rejection != null) {
            reject(rejection, arrival);
            return;
        }
        if (arrival.isRedrive() && parts.level.current() >= FeatureLevel.ACCOUNTS)
            writer.appendMarked(accepted, stored -> answer(arrival, accepted, stored));
        else writer.append(accepted, List.of(accepted.message()), stored -> answer(arrival, accepted, stored));
        if (arrival.isRedrive()) parts.redrives.appended(arrival.send);
        count(arrival, accepted);
    }

    private AppendListener answer(Arrival arrival, AcceptedSend accepted, MessageWriter.Stored stored) {
        var exchange = arrival.exchange;
        if (arrival.isSentBack())
            return new Completion(arrival.write(), exchange, () -> exchange.answer(Response.ok()));
        var answer = writer.answer(exchange, accepted, stored);
        return arrival.isRedrive() ? answer : new Completion(arrival.write(), exchange, answer);
    }

    private void count(Arrival arrival, AcceptedSend accepted) {
        if (isDeadLetter(accepted.accept())) parts.meter.add(BrokerMetric.MESSAGES_DEAD, 1);
        else if (arrival.isSentBack()) parts.meter.add(BrokerMetric.MESSAGES_SENT_BACK, 1);
        if (arrival.isSentBack()) writer.countSentBack(arrival.group(), accepted);
        else writer.count(arrival.send, accepted, arrival.exchange);
    }

    /// Responds with the rejection. A send-back does not count as a rejected send.
    private void reject(Decision.Reject rejection, Arrival arrival) {
        if (arrival.isSentBack()) arrival.exchange.reject(rejection.code(), rejection.why());
        else shared.rejected.reject(rejection, arrival.exchange);
    }
}
