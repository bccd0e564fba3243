// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Checks the sends of one flooding producer, each of which was attempted once: an acknowledged send is stored, a shed
/// or rejected one is not, and a batch is stored whole or not at all.
public final class FloodSends {
    /// The kinds of sends.
    public enum Kind {
        PLAIN,
        ONE_WAY,
        FIFO,
        BATCH,
        TRANSACTIONAL
    }

    /// One request, with the ids of its messages.
    public record Send(Kind kind, List<String> ids) {}

    private final String producer;
    private final Map<Send, SendOutcome> outcomes = new LinkedHashMap<>();

    public FloodSends(String producer) {
        this.producer = producer;
    }

    public Send begin(Kind kind) {
        var id = producer + "-" + outcomes.size();
        var send = new Send(kind, kind == Kind.BATCH ? List.of(id + "a", id + "b") : List.of(id));
        outcomes.put(send, SendOutcome.UNKNOWN);
        return send;
    }

    public void ended(Send send, SendOutcome outcome) {
        outcomes.put(send, outcome);
    }

    /// Checks each send's outcome against the stored messages, allowing at most `maxCopies` of each. `halves` are
    /// the half messages in the same logs as `topic`; every acknowledged one must have been committed.
    public void check(ReplicaContents topic, ReplicaContents halves, int maxCopies, Consumer<String> violated) {
        var stored = new ReplicaMessages(topic);
        var prepared = new ReplicaMessages(halves);
        outcomes.forEach((send, outcome) -> {
            int copies = stored.copies(send.ids.getFirst());
            boolean isRight = switch (outcome) {
                case OK -> copies > 0;
                case FAIL -> copies + prepared.copies(send.ids.getFirst()) == 0;
                case STORED, UNKNOWN -> copies == 0 || send.kind != Kind.TRANSACTIONAL;
            };
            if (!isRight || copies > maxCopies || copies != stored.copies(send.ids.getLast()))
                violated.accept(send + " ended as " + outcome + ", and is stored "
                        + send.ids.stream().map(stored::copies).toList() + " times");
        });
    }

    /// Checks a flood without faults: FIFO messages keep their order, and no more one-way sends are missing than
    /// the nodes counted as dropped.
    public void checkUndisturbed(ReplicaContents topic, long droppedCount, Consumer<String> violated) {
        var stored = new ReplicaMessages(topic);
        long missingCount =
                ids(Kind.ONE_WAY).filter(id -> stored.copies(id) == 0).count();
        if (missingCount > droppedCount)
            violated.accept(missingCount + " one-way sends are missing, but " + droppedCount + " were counted");
        var sent = ids(Kind.FIFO).filter(id -> stored.copies(id) > 0).toList();
        var found = topic.messages().values().stream()
                .flatMap(List::stream)
                .map(ClientCall.Message::id)
                .filter(Set.copyOf(sent)::contains)
                .toList();
        if (!found.equals(sent)) violated.accept("FIFO messages are stored in the order " + found);
    }

    private Stream<String> ids(Kind kind) {
        return outcomes.keySet().stream().filter(send -> send.kind == kind).flatMap(send -> send.ids.stream());
    }
}
