// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Renders the parts of a `PromiseVerdict` as text. Pure.
public final class VerdictText {
    private VerdictText() {}

    /// Returns a table for each client library, with a row per event and a column per kind of client.
    public static String delays(List<PromiseVerdict.EventDelays> events) {
        var text = new StringBuilder();
        for (var library : ClientLibrary.values()) {
            var header = new ArrayList<>(List.of(library.title().toUpperCase(Locale.ROOT), "AT", "LIMIT", "SEND"));
            var consumers = Stream.of(ClientKind.values())
                    .filter(kind -> !kind.isProducer())
                    .filter(kind -> events.stream()
                            .anyMatch(event ->
                                    longest(event, library, kind::equals).isPresent()))
                    .toList();
            for (var kind : consumers) header.add(kind.title().toUpperCase(Locale.ROOT));
            var table = new TextTable(header.toArray(String[]::new));
            for (var event : events) table.row(row(event, library, consumers).toArray());
            text.append(table).append('\n');
        }
        return text.toString();
    }

    private static List<String> row(
            PromiseVerdict.EventDelays event, ClientLibrary library, List<ClientKind> consumers) {
        var row = new ArrayList<>(
                List.of(event.event(), "" + Math.round(event.atSeconds()), "" + event.limitMillis() / 1_000));
        row.add(cell(event, longest(event, library, ClientKind::isProducer)));
        for (var kind : consumers) row.add(cell(event, longest(event, library, kind::equals)));
        return row;
    }

    private static Optional<Long> longest(
            PromiseVerdict.EventDelays event, ClientLibrary library, Predicate<ClientKind> counts) {
        return Stream.of(ClientKind.values())
                .filter(counts)
                .flatMap(
                        kind -> Stream.ofNullable(event.longestDelayMillis().get(library.title() + " " + kind.title())))
                .max(Comparator.naturalOrder());
    }

    private static String cell(PromiseVerdict.EventDelays event, Optional<Long> longest) {
        return longest.map(millis -> seconds(millis) + (millis > event.limitMillis() ? " !" : ""))
                .orElse("-");
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f", millis / 1e3);
    }

    /// Returns each excuse that was used, with the longest whole wait of each kind of client.
    public static String excused(List<PromiseVerdict.ExcusedWaits> excused) {
        var byExcuse = new TreeMap<String, SortedMap<String, Long>>();
        for (var one : excused)
            byExcuse.computeIfAbsent(one.excuse() + ": " + one.reason(), _ -> new TreeMap<>())
                    .merge(one.client(), one.longestMillis(), Math::max);
        var text = new StringBuilder();
        byExcuse.forEach((excuse, clients) -> {
            text.append("excused " + excuse + "\n");
            clients.forEach((client, millis) -> text.append("  " + client + ": up to " + seconds(millis) + " s\n"));
        });
        return text.toString();
    }

    public static String violations(List<PromiseVerdict.Violations> violations) {
        var text = new StringBuilder();
        for (var one : violations)
            text.append("VIOLATION " + one.rule() + " at " + one.atSeconds() + " s (" + one.event() + "), " + one.who()
                    + ": " + one.example() + (one.count() > 1 ? " (and " + (one.count() - 1) + " more)" : "") + "\n");
        return text.toString();
    }
}
