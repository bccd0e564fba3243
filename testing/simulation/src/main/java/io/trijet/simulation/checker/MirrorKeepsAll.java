// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Checks the messages that were sent to one site, once a mirror has copied them all to the other:
///
/// - Each is at the other site, unchanged, and none was mirrored back.
/// - The first copies of a queue's messages are in order, and in one queue unless the mapping could not be stored.
/// - The mirror never reported a smaller backlog or lag than the true one.
/// - A mirror that exited successfully had copied everything that was acknowledged before it started.
public final class MirrorKeepsAll {
    /// The tolerance for clock drift between machines.
    private static final long SLACK_MILLIS = 200;

    private final String site;
    private final MirrorHistory history;
    private final Consumer<Violation> violated;
    private final Map<String, MirrorHistory.Stored> originals = new LinkedHashMap<>();
    private final Map<String, MirrorHistory.Stored> firstCopies = new HashMap<>();
    /// The time of each message's earliest copy. After a remapping, that may not be the first in queue order.
    private final Map<String, Long> copiedMillis = new HashMap<>();

    public MirrorKeepsAll(String site, MirrorHistory history, Consumer<Violation> violated) {
        this.site = site;
        this.history = history;
        this.violated = violated;
    }

    /// Checks this site's messages against the other site's, and returns the number of duplicate copies. Both lists
    /// must be in queue order.
    public long check(List<MirrorHistory.Stored> here, List<MirrorHistory.Stored> there) {
        for (var message : here)
            if (history.isFrom(site, message.id()) && originals.put(message.id(), message) != null)
                report("no copy comes back", message + " is stored twice at " + site);
        long again = 0;
        for (var message : there)
            if (history.isFrom(site, message.id()) && firstCopies.putIfAbsent(message.id(), message) != null) again++;
        for (var message : there) copiedMillis.merge(message.id(), message.storedMillis(), Math::min);
        checkCopies();
        var acknowledged =
                history.sent().stream().filter(sent -> sent.site().equals(site)).toList();
        for (var sent : acknowledged)
            if (!originals.containsKey(sent.id())) report("acknowledged survives", sent + " is missing");
        var known = acknowledged.stream()
                .filter(sent -> originals.containsKey(sent.id()))
                .toList();
        for (var reported : history.reported())
            if (reported.site().equals(site) && reported.waiting() >= 0) checkLag(reported, known);
        for (var end : history.finished())
            if (end.site().equals(site))
                waiting(known, end.startedMillis(), end.endedMillis())
                        .findFirst()
                        .ifPresent(message -> report("a mirror that ends has copied all", end + " left " + message));
        return again;
    }

    private void checkCopies() {
        var last = new HashMap<QueueId, MirrorHistory.Stored>();
        for (var original : originals.values()) {
            var copy = firstCopies.get(original.id());
            if (copy == null) {
                report("a mirror leaves no gap", original + " of " + site + " has no copy");
                continue;
            }
            if (!copy.content().equals(original.content()))
                report("a copy is as its original", copy + " is of " + original);
            var before = last.put(original.queue(), copy);
            if (before != null && !follows(copy, before))
                report(
                        "a mirror keeps the order of a queue",
                        "of " + original.queue() + " at " + site + ", " + copy + " does not follow " + before);
        }
    }

    private boolean follows(MirrorHistory.Stored copy, MirrorHistory.Stored before) {
        return before.queue().equals(copy.queue()) ? before.offset() < copy.offset() : history.mayRemap(site);
    }

    private void checkLag(MirrorHistory.Reported reported, List<MirrorHistory.Sent> acknowledged) {
        var waiting = waiting(acknowledged, reported.askedMillis(), reported.reportedMillis())
                .filter(message -> message.queue().equals(reported.queue()))
                .toList();
        long behind = waiting.stream()
                .mapToLong(message -> reported.askedMillis() - message.storedMillis())
                .max()
                .orElse(0);
        if (reported.waiting() < waiting.size() || reported.behindMillis() < behind - SLACK_MILLIS)
            report(
                    "a mirror's lag is never below the true one",
                    reported + ", but " + waiting.size() + " were waiting, for up to " + behind + " ms");
    }

    /// Returns the messages that were acknowledged before `beforeMillis` and not yet copied at `atMillis`.
    private Stream<MirrorHistory.Stored> waiting(
            List<MirrorHistory.Sent> acknowledged, long beforeMillis, long atMillis) {
        return acknowledged.stream()
                .filter(sent -> sent.acknowledgedMillis() < beforeMillis)
                .filter(sent -> copiedMillis.getOrDefault(sent.id(), Long.MAX_VALUE) > atMillis + SLACK_MILLIS)
                .map(sent -> Objects.requireNonNull(originals.get(sent.id())));
    }

    private void report(String check, String what) {
        violated.accept(new Violation(check, what));
    }
}
