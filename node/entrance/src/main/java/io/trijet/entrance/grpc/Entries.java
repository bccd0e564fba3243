// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The entries of one call (messages to send, or to acknowledge), processed one after the other.
///
/// An entry's result may come at once, or later on any thread. The stack does not grow with the number of entries:
/// after an immediate result the loop continues, and after a late one the thread that delivers it runs the loop.
public final class Entries<E, R> {
    /// Official clients put one entry into a call.
    public static final int MAX_COUNT = 1024;

    private final List<E> entries;
    private final BiConsumer<E, Consumer<R>> step;
    private final Consumer<List<R>> whenDone;
    /// Owned by the thread that runs the loop.
    private final List<R> results = new ArrayList<>();

    private Entries(List<E> entries, BiConsumer<E, Consumer<R>> step, Consumer<List<R>> whenDone) {
        this.entries = entries;
        this.step = step;
        this.whenDone = whenDone;
    }

    /// Why a call with `count` entries is rejected as a whole; empty if it is accepted.
    static Optional<Status> fault(int count) {
        if (count <= MAX_COUNT) return Optional.empty();
        return Optional.of(Replies.status(
                Code.BAD_REQUEST,
                "a call has at most " + MAX_COUNT + " entries, this one has " + count + "; split it"));
    }

    /// `step` reports exactly one result for each entry.
    static <E, R> void process(List<E> entries, BiConsumer<E, Consumer<R>> step, Consumer<List<R>> whenDone) {
        new Entries<>(entries, step, whenDone).run();
    }

    /// The status of a call whose entries ended with `statuses`.
    static Status summary(List<Status> statuses) {
        if (statuses.isEmpty()) return Replies.OK;
        var first = statuses.getFirst();
        return statuses.stream().allMatch(status -> status.getCode() == first.getCode())
                ? first
                : Replies.status(Code.MULTIPLE_RESULTS, "see the status of each entry");
    }

    private void run() {
        while (results.size() < entries.size()) {
            // Set by both the return from the step and its result. Whichever comes second continues.
            var isHalfDone = new AtomicBoolean();
            step.accept(entries.get(results.size()), result -> {
                results.add(result);
                if (isHalfDone.getAndSet(true)) run();
            });
            if (!isHalfDone.getAndSet(true)) return;
        }
        whenDone.accept(results);
    }
}
