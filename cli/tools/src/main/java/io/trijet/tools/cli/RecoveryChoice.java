// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.RecoveryAnswer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;

/// Chooses what to do with each broker name, from each node's preview of a forced recovery. Pure.
///
/// The nodes may be on both sides of a partition. A node that knows of a leader or of a competing recovery overrides
/// all others. Of several nodes that could continue alone, only the one with the most complete log does.
final class RecoveryChoice {
    private static final List<String> BY_WEIGHT = List.of("refused", "possible", "needless", "contested");

    private RecoveryChoice() {}

    /// Chooses one recovery plan per shard from those that the nodes propose. A node that knows of a leader or a
    /// competing recovery overrides the others. Otherwise the plan that continues the most complete log wins.
    static List<RecoveryAnswer.RecoveryRow> of(List<RecoveryAnswer> answers) {
        var chosen = new LinkedHashMap<String, NodePreview>();
        for (var answer : answers)
            for (var row : answer.brokerNames())
                chosen.merge(
                        row.brokerName(), new NodePreview(answer.node(), row), BinaryOperator.maxBy(NodePreview.ORDER));
        return chosen.values().stream().map(NodePreview::row).toList();
    }

    private record NodePreview(String node, RecoveryAnswer.RecoveryRow row) {
        static final Comparator<NodePreview> ORDER = Comparator.<NodePreview>comparingInt(
                        preview -> BY_WEIGHT.indexOf(preview.row.verdict()))
                .thenComparingLong(preview -> preview.ofFounder(RecoveryAnswer.SurvivorRow::term))
                .thenComparingLong(preview -> preview.ofFounder(RecoveryAnswer.SurvivorRow::end))
                .thenComparing(preview -> preview.node.equals(preview.row.founder()));

        long ofFounder(ToLongFunction<RecoveryAnswer.SurvivorRow> figure) {
            return row.replicas().stream()
                    .filter(replica -> replica.node().equals(row.founder()))
                    .mapToLong(figure)
                    .sum();
        }
    }
}
