// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;

/// Finds the messages that topics with deduplication have stored twice without an excuse. Pure.
///
/// Copies count only if they have one message id, because a version 5 client gives a new one to each call of the
/// application. Transactional messages are exempt, and so are those whose sending began before `fromMicros`, when
/// the topics got deduplication.
public record CopyJudge(ClientLedger ledger, Collection<String> topics, long fromMicros) {
    /// Between these times, the nodes stored `count` sends whose check had no answer. Each excuses one second copy.
    public record Unanswered(long fromMicros, long toMicros, long count) {
        /// Returns whether the time overlaps the sending of the message.
        boolean overlaps(LedgerMessage message) {
            long ackMicros = message.ack().map(LedgerEntry.Ack::micros).orElse(Long.MAX_VALUE);
            return fromMicros <= ackMicros && message.begunMicros() <= toMicros;
        }
    }

    /// Returns the number of messages that are judged: those whose place a consumer has recorded.
    public long judgedCount() {
        return covered().stream()
                .filter(message -> !ledger.copies(message.id()).isEmpty())
                .count();
    }

    /// Returns the number of second copies, whether or not they are excused.
    public long secondCopyCount() {
        return covered().stream().mapToLong(this::secondCopies).sum();
    }

    /// Returns a breach for each message with a second copy that is left when the excuses are used up.
    public List<PromiseBreach> breaches(List<Unanswered> excuses) {
        var left = excuses.stream().mapToLong(Unanswered::count).toArray();
        var found = new ArrayList<PromiseBreach>();
        for (var message : covered()) {
            long unexcused = secondCopies(message);
            for (int i = 0; i < left.length; i++) {
                long used = excuses.get(i).overlaps(message) ? Math.min(unexcused, left[i]) : 0;
                left[i] -= used;
                unexcused -= used;
            }
            if (unexcused > 0) found.add(breach(message));
        }
        return found;
    }

    private List<LedgerMessage> covered() {
        return topics.stream()
                .flatMap(topic -> ledger.messages(topic).stream())
                .filter(message -> message.producer().kind() != ClientKind.TRANSACTION_PRODUCER)
                .filter(message -> message.begunMicros() >= fromMicros)
                .sorted(Comparator.comparingLong(LedgerMessage::begunMicros))
                .toList();
    }

    private long secondCopies(LedgerMessage message) {
        var copies = ledger.copies(message.id());
        var messageIds = new HashSet<String>();
        for (var copy : copies) messageIds.add(copy.messageId());
        return (long) copies.size() - messageIds.size();
    }

    private PromiseBreach breach(LedgerMessage message) {
        var places = ledger.copies(message.id()).stream()
                .map(LedgerEntry.Copy::place)
                .toList();
        return new PromiseBreach(
                PromiseBreach.Kind.STORED_TWICE,
                message.producer().name(),
                message.begunMicros(),
                "message " + message.id() + " is in " + message.producer().topic() + " at " + places
                        + ", and no check without an answer explains it");
    }
}
