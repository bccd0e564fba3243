// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLedger;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.MessageTag;
import io.trijet.harness.promise.RunTimeline.Nature;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A ledger and a timeline that a test writes by hand, in seconds. It begins with a quiet period at 0.
final class LedgerScript {
    static final String TOPIC = "orders";
    static final String QUEUE = "broker-a/0";

    final ClientLedger ledger = new ClientLedger();
    final RunTimeline timeline = new RunTimeline();
    final ClientRole group;
    private final ClientRole producer;

    LedgerScript(ClientKind producerKind, ClientRole group) {
        this.group = group;
        producer = ClientRole.producer(ClientLibrary.JAVA_5, producerKind, TOPIC, 1, Duration.ZERO);
        ledger.declare(producer);
        ledger.declare(group);
        started(-60);
        period("quiet", Nature.PLANNED, 0);
    }

    LedgerScript(ClientLibrary library, ClientKind kind) {
        this(ClientKind.ORDERED_PRODUCER, ClientRole.consumer(library, kind, TOPIC));
    }

    static long micros(double seconds) {
        return 1_000_000_000 + Math.round(seconds * 1e6);
    }

    /// Adds an entry as it comes out of a ledger file.
    void add(LedgerEntry entry) {
        ledger.add(LedgerEntry.parse(entry.toLine()));
    }

    void started(double at) {
        add(new LedgerEntry.Started(micros(at), group.name(), "one"));
    }

    void period(String name, Nature nature, double at) {
        timeline.add(new RunTimeline.Period(name, nature, micros(at)));
    }

    void restart(boolean isCrash, double at) {
        period(isCrash ? "crash" : "deploy", isCrash ? Nature.CLIENT_FAULT : Nature.PLANNED, at);
        timeline.add(new RunTimeline.Restart("one", Set.of(group.name()), isCrash, micros(at)));
    }

    void attempt(String id, double at, MessageTag tag, Duration delay) {
        add(new LedgerEntry.Attempt(micros(at), producer.name(), id, tag, TimeUnit.MICROSECONDS.convert(delay)));
    }

    void ack(String id, double at) {
        add(new LedgerEntry.Ack(micros(at), id, QUEUE, 0));
    }

    void send(String id, double at) {
        send(id, at, MessageTag.PLAIN, Duration.ZERO);
    }

    void send(String id, double at, MessageTag tag, Duration delay) {
        attempt(id, at, tag, delay);
        ack(id, at);
    }

    void consume(String id, double at) {
        add(new LedgerEntry.Call(micros(at), group.name(), "one", id, QUEUE, 1, true));
    }

    void fail(String id, double at, int attempt) {
        add(new LedgerEntry.Call(micros(at), group.name(), "one", id, QUEUE, attempt, false));
    }

    PromiseVerdict verdict() {
        return PromiseVerdict.of(ledger, timeline, micros(1_000), List.of());
    }

    /// Returns the names of the rules that are violated.
    List<String> broken() {
        return verdict().violations().stream()
                .map(PromiseVerdict.Violations::rule)
                .toList();
    }
}
