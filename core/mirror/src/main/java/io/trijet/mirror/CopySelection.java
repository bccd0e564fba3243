// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.body.MessageQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Selects, among consecutive messages of a source queue, those that the destination needs: all except the copies whose
/// originals it has, or has deleted, and those that the `CopyBackRule` excludes. One instance per selection.
final class CopySelection {
    /// The result of deciding which source messages to copy. `wanted` has the messages to copy, by offset. `held`
    /// has originals found at the destination, as evidence that their copies can be skipped. `excluded` has one
    /// mirror name for each message that was skipped because of the mirror that wrote it.
    record Selected(SortedMap<Long, QueueScan.Entry> wanted, List<QueueScan.Entry> held, List<String> excluded) {}

    /// The mirror that wrote a copy, and the queue from which it read the original.
    private record Origin(String mirror, MessageQueue queue) {}

    private final String topic;
    private final CopyBackRule rule;
    private final PlaceLookup destination;
    private final Selected selected = new Selected(new TreeMap<>(), new ArrayList<>(), new ArrayList<>());

    CopySelection(MirrorParts parts, String topic, CopyBackRule rule) {
        this.topic = topic;
        this.rule = rule;
        destination = new PlaceLookup(parts.destination(), topic);
    }

    CompletableFuture<Selected> of(List<QueueScan.Entry> entries) {
        var runs = new ArrayList<List<QueueScan.Entry>>();
        var open = new HashMap<Origin, List<QueueScan.Entry>>();
        for (var entry : entries) {
            if (entry.provenance().isEmpty()) {
                selected.wanted.put(entry.offset(), entry);
                continue;
            }
            var run = open.get(origin(entry));
            if (run == null || !continues(provenance(run.getLast()), provenance(entry))) {
                run = new ArrayList<>();
                runs.add(run);
                open.put(origin(entry), run);
            }
            run.add(entry);
        }
        return Steps.inTurn(runs, this::selectRun).thenApply(_ -> selected);
    }

    private static Provenance provenance(QueueScan.Entry copy) {
        return copy.provenance().orElseThrow();
    }

    private Origin origin(QueueScan.Entry copy) {
        return new Origin(
                provenance(copy).mark().mirror(), provenance(copy).original().queue(topic));
    }

    /// Returns whether the originals of two mirrored messages were stored in order, less than `HISTORY_CHANGE`
    /// apart. Any outage that loses data is assumed to last longer. A queue that still has the later original
    /// therefore cannot have lost the earlier one.
    private static boolean continues(Provenance earlier, Provenance later) {
        long gapMillis = later.originalMillis() - earlier.originalMillis();
        return later.mark().offset() > earlier.mark().offset()
                && gapMillis >= 0
                && gapMillis < MirrorParts.HISTORY_CHANGE.toMillis();
    }

    /// Decides which messages in a sequence written by another mirror must be copied back. The last message is
    /// checked first: if the destination still has its original, no earlier original was lost, and nothing is
    /// copied.
    private CompletableFuture<Void> selectRun(List<QueueScan.Entry> run) {
        var last = provenance(run.getLast());
        if (rule.ignores(last.mark().mirror())) return Steps.inTurn(run, this::select);
        return destination.find(last.original()).thenCompose(result -> {
            if (!(result instanceof PlaceLookup.Result.Found(var entry))
                    || entry.storedMillis() != last.originalMillis()) return Steps.inTurn(run, this::select);
            selected.held.add(entry);
            return Steps.done();
        });
    }

    private CompletableFuture<Void> select(QueueScan.Entry copy) {
        var mirror = origin(copy).mirror;
        if (rule.ignores(mirror)) return Steps.done().thenRun(() -> selected.excluded.add(mirror));
        return destination.find(provenance(copy).original()).thenCompose(result -> switch (result) {
            case PlaceLookup.Result.Found(var entry) -> Steps.done().thenRun(() -> selected.held.add(entry));
            case PlaceLookup.Result.Deleted _ -> selectAbsent(copy, rule.isNamed(mirror));
            case PlaceLookup.Result.Missing _ -> selectAbsent(copy, true);
        });
    }

    /// Decides whether to copy a mirrored message back to the destination, which no longer has the original. If
    /// `isLost` is false, the original is assumed to have expired or been deleted on purpose, and is not restored.
    private CompletableFuture<Void> selectAbsent(QueueScan.Entry copy, boolean isLost) {
        var mirror = origin(copy).mirror;
        return hasAny(provenance(copy).earlier()).thenCompose(isThere -> {
            if (isThere) return Steps.done();
            return rule.permits(mirror).thenAccept(isPermitted -> {
                if (!isPermitted) selected.excluded.add(mirror);
                else if (isLost) selected.wanted.put(copy.offset(), copy);
                else rule.warnOfDeleted(mirror);
            });
        });
    }

    private CompletableFuture<Boolean> hasAny(List<MirroredPlace> places) {
        int before = selected.held.size();
        return Steps.inTurn(
                        places,
                        place -> destination.find(place).thenAccept(result -> {
                            if (result instanceof PlaceLookup.Result.Found(var entry)) selected.held.add(entry);
                        }))
                .thenApply(_ -> selected.held.size() > before);
    }
}
