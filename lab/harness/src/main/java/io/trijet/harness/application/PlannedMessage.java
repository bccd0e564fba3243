// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.ledger.MessageTag;
import java.time.Duration;
import java.util.List;

/// A message that a producer is to send. Its traits follow from its number. If it `awaitsCheck`, it is a transaction
/// whose outcome the producer reports only when a node asks. Pure.
record PlannedMessage(SentMessageId id, MessageTag tag, Duration delay, boolean awaitsCheck) {
    /// The first two delay levels of RocketMQ, which are all that a 4.9 client can use for short delays.
    static final List<Duration> DELAYS = List.of(Duration.ofSeconds(1), Duration.ofSeconds(5));

    private static final int BODY_BYTES = 300;
    private static final int POISON_EVERY = 199;
    private static final int FLAKY_EVERY = 41;
    private static final int UNWANTED_EVERY = 3;
    private static final int FAR_EVERY = 23;
    private static final int CHECKED_EVERY = 11;
    private static final int ROLLBACK_EVERY = 5;

    static PlannedMessage of(ClientRole role, SentMessageId id, boolean isCalm) {
        // The offset keeps the threads of a producer from sending their unusual messages at the same time.
        int number = id.sequence() + 7 * id.stream() + 1;
        boolean awaitsCheck = role.kind() == ClientKind.TRANSACTION_PRODUCER && !isCalm && number % CHECKED_EVERY == 0;
        return new PlannedMessage(id, tag(number, isCalm || awaitsCheck), delay(role, number), awaitsCheck);
    }

    private static MessageTag tag(int number, boolean isCalm) {
        if (!isCalm && number % POISON_EVERY == POISON_EVERY / 2) return MessageTag.POISON;
        if (!isCalm && number % FLAKY_EVERY == 2) return MessageTag.FLAKY;
        return number % UNWANTED_EVERY == 0 ? MessageTag.UNWANTED : MessageTag.PLAIN;
    }

    private static Duration delay(ClientRole role, int number) {
        if (role.kind() != ClientKind.DELAY_PRODUCER) return Duration.ZERO;
        if (role.library() != ClientLibrary.JAVA_4 && number % FAR_EVERY == 0) return LedgerMessage.FAR_DELAY;
        return DELAYS.get(number % DELAYS.size());
    }

    static boolean commits(SentMessageId id) {
        return id.sequence() % ROLLBACK_EVERY != 0;
    }

    byte[] body() {
        return MessageBody.of(id, BODY_BYTES);
    }

    /// Returns the delivery time of a delayed message that is sent now.
    long deliveryMillis() {
        return System.currentTimeMillis() + delay.toMillis();
    }
}
