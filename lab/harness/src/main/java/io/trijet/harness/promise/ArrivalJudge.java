// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.ledger.LedgerReader;
import io.trijet.harness.promise.PromiseBreach.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// Finds the messages that reached a listener although they must not, too early, or out of order. Pure.
record ArrivalJudge(ClientLedger ledger) {
    /// Clients and nodes round a message's delivery time to milliseconds.
    private static final long ROUNDING_MICROS = 10_000;

    List<PromiseBreach> breaches() {
        var found = new ArrayList<PromiseBreach>();
        for (var reader : ledger.readers()) {
            for (var id : reader.receivedIds())
                check(reader, reader.calls(id).getFirst()).ifPresent(found::add);
            if (reader.role().kind() == ClientKind.ORDERED) found.addAll(overtaken(reader));
        }
        return found;
    }

    private Optional<PromiseBreach> check(LedgerReader reader, LedgerEntry.Call first) {
        var role = reader.role();
        var known = ledger.message(first.id())
                .filter(message -> message.producer().topic().equals(role.topic()));
        if (known.isEmpty()) return Optional.of(breach(Kind.NEVER_SENT, reader, first, "was not sent to this topic"));
        var message = known.get();
        if (message.isRolledBack()) return Optional.of(breach(Kind.ROLLED_BACK, reader, first, "was rolled back"));
        if (!role.wants(message.tag()))
            return Optional.of(breach(Kind.FILTERED_OUT, reader, first, "does not match " + role.filter()));
        if (first.micros() + ROUNDING_MICROS >= message.earliestMicros()) return Optional.empty();
        return Optional.of(breach(Kind.EARLY, reader, first, "arrived before its delivery time or its commit"));
    }

    /// Finds the messages that a listener saw before the previous one of their key had been consumed.
    private List<PromiseBreach> overtaken(LedgerReader reader) {
        var found = new ArrayList<PromiseBreach>();
        var previous = new HashMap<String, LedgerMessage>();
        for (var message : ledger.messages(reader.role().topic())) {
            if (message.producer().kind() != ClientKind.ORDERED_PRODUCER
                    || !reader.role().wants(message.tag())) continue;
            var before = previous.put(message.key(), message);
            var calls = reader.calls(message.id());
            if (before == null || calls.isEmpty()) continue;
            long seenMicros = calls.getFirst().micros();
            if (reader.calls(before.id()).stream().noneMatch(call -> call.succeeded() && call.micros() <= seenMicros))
                found.add(breach(Kind.OUT_OF_ORDER, reader, calls.getFirst(), "overtook " + before.id()));
        }
        return found;
    }

    private static PromiseBreach breach(Kind kind, LedgerReader reader, LedgerEntry.Call call, String what) {
        return new PromiseBreach(
                kind, reader.name(), call.micros(), "message " + call.id() + " in " + call.queue() + " " + what);
    }
}
