// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.GrpcClients;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.client.apis.message.MessageView;

/// What a consumer got of one kind of messages, and what was wrong with it. Any thread.
///
/// The consumer fails at some messages once, and at a few always.
final class Ledger {
    /// Shares no factor with the number of message groups: each group has its part of them.
    private static final int FAILING_ONCE = 37;
    private static final int FAILING_ALWAYS = 111;

    private final MessageKind kind;
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();
    private final Set<Integer> consumed = ConcurrentHashMap.newKeySet();
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();

    Ledger(MessageKind kind) {
        this.kind = kind;
    }

    static boolean isPoison(int number) {
        return number % FAILING_ALWAYS == FAILING_ALWAYS - 1;
    }

    /// False if the consumer fails.
    boolean consume(MessageView message) {
        int number = Integer.parseInt(GrpcClients.body(message));
        boolean isFirst = seen.add(number);
        if (isFirst) judge(number, message);
        if (isPoison(number) || (isFirst && number % FAILING_ONCE == 0)) return false;
        consumed.add(number);
        return true;
    }

    private void judge(int number, MessageView message) {
        if (!kind.isDelivered(number)) faults.add(number + " was rolled back");
        long early = message.getDeliveryTimestamp().orElse(0L) - System.currentTimeMillis();
        if (early > 0) faults.add(number + " came " + early + " ms too early");
        int before = number - MessageKind.MESSAGE_GROUPS;
        boolean isInTurn = kind != MessageKind.ORDERED || before < 0 || isPoison(before) || consumed.contains(before);
        if (!isInTurn) faults.add(number + " came before " + before + " was consumed");
    }

    void fault(String what) {
        faults.add(what);
    }

    int consumedCount() {
        return consumed.size();
    }

    boolean hasConsumed(int number) {
        return consumed.contains(number);
    }

    void requireNoFault() {
        assertThat(faults).as("faults of %s messages", kind).isEmpty();
    }
}
