// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.TurnsTable.Column;
import java.util.List;

/// The results of clusters that were measured in turns. Its JSON is the output of `bench turns -o json`. `clusters`
/// repeats the first load's results, and `errors` those of all loads. Immutable.
record TurnsReport(
        String command,
        List<Column> clusters,
        List<TurnsTable> loads,
        List<String> errors,
        BenchReport.Machine machine) {
    static TurnsReport of(String command, List<TurnsTable> loads, BenchReport.Machine machine) {
        var errors = loads.stream().flatMap(load -> load.errors().stream()).toList();
        return new TurnsReport(command, loads.getFirst().clusters(), List.copyOf(loads), errors, machine);
    }

    String toText() {
        var text = new StringBuilder();
        loads.stream()
                .flatMap(load -> load.clusters().stream())
                .map(column -> column.name() + ": " + column.target() + "; " + column.client() + " client\n")
                .distinct()
                .forEach(text::append);
        for (var load : loads) text.append("\n").append(load.toText());
        return text + "\n" + machine.toText();
    }
}
