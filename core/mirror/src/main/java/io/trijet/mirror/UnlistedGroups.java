// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.name.Names;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Warns of groups that consume a mirrored topic, but that the source does not list. Their offsets are not copied:
/// the group may never have been created, but may also be deleted, or hidden from this user.
final class UnlistedGroups {
    /// The number of topics checked per round. It is small because a broker scans all its offsets for each topic.
    private static final int TOPICS_PER_ROUND = 8;

    private final MirrorParts parts;
    private int nextTopic;

    UnlistedGroups(MirrorParts parts) {
        this.parts = parts;
    }

    /// Warns about groups that consume a mirrored topic but are missing from the source's group list. Each call
    /// checks the next few topics; the final call checks all.
    CompletableFuture<?> report(OffsetTranslator.Round round, Predicate<String> isMissed) {
        var topics = round.topics();
        int count = round.isLast() ? topics.size() : Math.min(TOPICS_PER_ROUND, topics.size());
        var due = IntStream.range(nextTopic, nextTopic + count)
                .mapToObj(i -> topics.get(i % topics.size()).name())
                .toList();
        nextTopic = (nextTopic + count) % Math.max(1, topics.size());
        return Steps.inTurn(
                due,
                topic -> groupsOf(topic).thenAccept(groups -> {
                    for (var group : groups)
                        if (isMissed.test(group) && !group.equals(Names.TOOLS_GROUP))
                            parts.notes()
                                    .once(
                                            "warning: the offsets of group " + group
                                                    + " are not copied: the source does not"
                                                    + " list it. If it is in use, create it there, and let the mirror's user see it");
                }));
    }

    private CompletableFuture<List<String>> groupsOf(String topic) {
        return Steps.orElse(new SiteCatalog(parts.source().calls()).groupsOf(topic), failure -> {
            if (failure.isTransient()) throw failure;
            return CompletableFuture.completedFuture(List.of());
        });
    }
}
