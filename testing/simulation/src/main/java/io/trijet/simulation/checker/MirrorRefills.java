// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Checks two sites of which one has lost its data at `lostMillis`, once the mirrors have copied everything:
///
/// - Both have the same messages, unchanged.
/// - An acknowledged message is missing only if it was sent to the lost cluster, after the start of the last
///   successful mirror run.
/// - No message was mirrored back to the cluster that acknowledged it.
public record MirrorRefills(MirrorHistory history, String lostSite, long lostMillis, Consumer<Violation> violated) {
    public void check(String site, List<MirrorHistory.Stored> here, List<MirrorHistory.Stored> there) {
        var others =
                there.stream().map(message -> message.id() + message.content()).collect(Collectors.toSet());
        for (var message : here)
            if (!others.contains(message.id() + message.content()))
                violated.accept(new Violation("a site gets what it lacks", "only " + site + " has " + message));
        var counts = here.stream().collect(Collectors.groupingBy(MirrorHistory.Stored::id, Collectors.counting()));
        for (var sent : history.sent()) {
            if (!sent.site().equals(site)) continue;
            long count = counts.getOrDefault(sent.id(), 0L);
            if (count == 0 && !mayBeLost(sent))
                violated.accept(new Violation("acknowledged survives", sent + " is missing"));
            if (count > 1 && !wasAtLostCluster(sent))
                violated.accept(new Violation("no copy comes back", sent + " is stored twice at " + site));
        }
    }

    private boolean wasAtLostCluster(MirrorHistory.Sent sent) {
        return sent.site().equals(lostSite) && sent.acknowledgedMillis() <= lostMillis;
    }

    private boolean mayBeLost(MirrorHistory.Sent sent) {
        return wasAtLostCluster(sent)
                && history.finished().stream()
                        .noneMatch(run -> run.site().equals(lostSite)
                                && run.startedMillis() > sent.acknowledgedMillis()
                                && run.endedMillis() < lostMillis);
    }
}
