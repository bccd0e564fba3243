// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A pull must return consecutive messages from the requested offset, and the messages that a group received must
/// include everything acknowledged in its queues up to its offset. Only offsets that retention deleted may be skipped.
final class ConsumersMissNothing implements Check {
    private record Reading(String group, QueueId queue) implements Comparable<Reading> {
        @Override
        public int compareTo(Reading other) {
            int byGroup = group.compareTo(other.group);
            return byGroup != 0 ? byGroup : queue.compareTo(other.queue);
        }
    }

    /// The messages that a group received from a queue, and the offsets that it was redirected past.
    private static final class Given {
        final TreeSet<Long> offsets = new TreeSet<>();
        final List<ClientCall.Moved> moves = new ArrayList<>();

        boolean lacks(long queueOffset) {
            if (offsets.isEmpty() || offsets.contains(queueOffset)) return false;
            return queueOffset >= offsets.getFirst() && queueOffset <= offsets.getLast();
        }

        boolean wasAskedToSkip(long queueOffset) {
            return moves.stream().anyMatch(moved -> moved.from() <= queueOffset && queueOffset < moved.to());
        }
    }

    @Override
    public void check(RunEvidence evidence, Consumer<String> violated) {
        Map<Reading, Given> given = new TreeMap<>();
        evidence.history().pulls().forEach(pull -> {
            checkPull(pull, violated);
            var offsets = of(given, pull.group(), pull.queue()).offsets;
            for (var message : pull.messages()) offsets.add(message.queueOffset());
        });
        if (!evidence.guarantee().readsAreStable()) return;
        // If the topic is kept completely, no redirect may skip a message.
        if (!evidence.allowance().isTopicWhole())
            evidence.history()
                    .of(ClientCall.Moved.class)
                    .forEach(moved ->
                            of(given, moved.group(), moved.queue()).moves.add(moved));
        given.forEach((reading, what) -> {
            checkStored(evidence, reading, what, violated);
            checkDeleted(evidence, reading, what, violated);
        });
    }

    private static Given of(Map<Reading, Given> given, String group, QueueId queue) {
        return given.computeIfAbsent(new Reading(group, queue), _ -> new Given());
    }

    private static void checkPull(ClientCall.Pull pull, Consumer<String> violated) {
        long expected = pull.from();
        for (var message : pull.messages()) {
            if (message.queueOffset() != expected) {
                violated.accept(pull.client() + " pulled " + pull.queue() + " from " + pull.from() + " on "
                        + pull.node() + " and got offset " + message.queueOffset() + " instead of " + expected);
                return;
            }
            expected++;
        }
    }

    /// Checks that the group skipped no message that is still stored, unless it was redirected by a replica whose
    /// log legitimately starts later.
    private static void checkStored(RunEvidence evidence, Reading reading, Given given, Consumer<String> violated) {
        long served = evidence.servedFrom(reading.queue.broker());
        for (var message : evidence.anyReplica().of(reading.queue)) {
            long offset = message.queueOffset();
            boolean wasDeleted = message.position() < served && given.wasAskedToSkip(offset);
            if (given.lacks(offset) && !wasDeleted)
                violated.accept("group " + reading.group + " never received " + message + " of " + reading.queue
                        + ", but received later messages up to " + given.offsets.getLast());
        }
    }

    private static void checkDeleted(RunEvidence evidence, Reading reading, Given given, Consumer<String> violated) {
        evidence.history()
                .acknowledged()
                .filter(send -> send.queue().equals(reading.queue))
                .filter(send -> evidence.anyReplica().isDeleted(send.queue(), send.position()))
                .filter(send -> given.lacks(send.queueOffset()) && !given.wasAskedToSkip(send.queueOffset()))
                .forEach(send -> violated.accept(
                        "group " + reading.group + " never received " + send.id() + " at offset " + send.queueOffset()
                                + " of " + reading.queue + " (since deleted), but received later messages up to "
                                + given.offsets.getLast() + " without being redirected past it"));
    }
}
