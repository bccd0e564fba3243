// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.environment.Tunable;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.name.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Copies the offsets and settings of all selected consumer groups, one round at a time.
final class ProgressCopier {
    private static final Tunable GROUPS_AT_ONCE = new Tunable("ProgressCopier.GROUPS_AT_ONCE", 8, 1);
    private static final Tunable QUEUES_AT_ONCE = new Tunable("ProgressCopier.QUEUES_AT_ONCE", 32, 1);

    private final MirrorParts parts;
    private final NamePattern wanted;
    private final Map<String, OffsetTranslator> groups = new HashMap<>();
    private final ConcurrencyLimiter groupTurns;
    private final ConcurrencyLimiter queueTurns;
    private final GroupSettingsCopier settings;
    private final LeftBehind leftBehind;
    private final UnlistedGroups unlisted;

    ProgressCopier(MirrorParts parts, NamePattern wanted) {
        this.parts = parts;
        this.wanted = wanted;
        leftBehind = new LeftBehind(parts);
        unlisted = new UnlistedGroups(parts);
        settings = new GroupSettingsCopier(parts);
        groupTurns = new ConcurrencyLimiter(parts.tuning().get(GROUPS_AT_ONCE));
        queueTurns = new ConcurrencyLimiter(parts.tuning().get(QUEUES_AT_ONCE));
    }

    /// Copies the offsets and settings of all selected groups once. If one group fails, the others are still
    /// copied, and the returned future then fails. `isLast` marks the final call before the mirror exits.
    CompletableFuture<Void> copy(List<MirroredTopic> topics, boolean isLast) {
        var source = parts.source().calls();
        return new PairRegistry(source)
                .read()
                .thenCompose(reversePairs -> new SiteCatalog(source).groups().thenCompose(all -> {
                    var chosen = all.values().stream()
                            .map(byBroker -> byBroker.firstEntry().getValue())
                            .filter(group -> isWanted(group.name()))
                            .toList();
                    groups.keySet()
                            .retainAll(chosen.stream().map(GroupConfig::name).collect(Collectors.toSet()));
                    var round = new OffsetTranslator.Round(topics, reversePairs, queueTurns, leftBehind, isLast);
                    var copied = Steps.all(chosen, group -> groupTurns.take(() -> copy(group, round)));
                    return Steps.orElse(copied, _ -> completedFuture(List.of()))
                            .thenCompose(_ -> settings.copy(chosen.stream()
                                    .filter(group -> translator(group).isMirrored())
                                    .toList()))
                            .thenCompose(_ -> copied)
                            .thenCompose(_ -> unlisted.report(round, name -> isWanted(name) && !all.containsKey(name)));
                }))
                .thenCompose(_ -> Steps.all(
                        isLast ? topics : List.<MirroredTopic>of(),
                        topic -> groupTurns.take(() -> leftBehind.ofTopic(topic.name()))))
                .thenAccept(_ -> {});
    }

    private boolean isWanted(String group) {
        return !group.startsWith(Names.MIRROR_GROUP_PREFIX) && wanted.matches(group);
    }

    private OffsetTranslator translator(GroupConfig group) {
        return groups.computeIfAbsent(group.name(), name -> new OffsetTranslator(parts, name));
    }

    private CompletableFuture<Void> copy(GroupConfig group, OffsetTranslator.Round round) {
        return Steps.orElse(translator(group).copy(group, round), failure -> {
            throw new SiteException(
                    failure.kind(), "cannot copy the offsets of group " + group.name() + ": " + failure.reason());
        });
    }
}
