// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.HistoryPage;
import io.trijet.api.answer.HistoryPage.ClusterSample;
import io.trijet.protocol.text.TextTable;
import io.trijet.protocol.text.Units;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Gatherers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `trijet history`: the cluster's rates, latency and lag over time, and its events.
@Command(
        name = "history",
        header = "Show past rates, latency, lag and events",
        description = "Shows rates, commit latency and lag for up to the last day,"
                + " and events: leader changes, nodes, and who changed what.")
public final class HistoryCommand implements Callable<Integer> {
    private static final int MAX_ROWS = 12;

    @Mixin
    private final CommandContext context = new CommandContext();

    @Option(
            names = "--last",
            paramLabel = "TIME",
            description = "how far back to look, such as 15m or 2d (default: ${DEFAULT-VALUE})")
    private String last = "1h";

    @Override
    public Integer call() throws Failure, InterruptedException {
        long minutes = Math.max(
                1,
                Failure.checked(() -> Units.duration(last), "--last takes a duration such as 15m or 2d")
                        .toMinutes());
        var page = ConsoleClient.get(context, "history", Map.of("minutes", Long.toString(minutes)), HistoryPage.class);
        context.output.print(page, () -> samples(page) + "\n" + events(page));
        return ExitCode.DONE;
    }

    private static String samples(HistoryPage page) {
        if (page.samples().isEmpty()) return page.node() + " has no samples for this period\n";
        var rows = page.samples().stream()
                .gather(Gatherers.windowFixed(Math.ceilDiv(page.samples().size(), MAX_ROWS)))
                .map(HistoryPage::combined)
                .toList();
        return CommandContext.table(
                        rows, List.of("UNTIL", "IN/S", "OUT/S", "P50 MS", "P99 MS", "LAG"), HistoryCommand::row)
                .toString();
    }

    private static void row(TextTable table, ClusterSample sample) {
        table.row(
                time(sample.atMillis()),
                figure(sample.inPerSecond()),
                figure(sample.outPerSecond()),
                figure(sample.p50Millis()),
                figure(sample.p99Millis()),
                sample.lag().map(String::valueOf).orElse("-"));
    }

    private static String figure(Optional<Double> value) {
        return value.map(known -> String.format(Locale.ROOT, "%.1f", known)).orElse("-");
    }

    private static String time(long epochMillis) {
        return CommandContext.time(epochMillis / 1000 * 1000);
    }

    private static String events(HistoryPage page) {
        if (page.events().isEmpty()) return "no events\n";
        var table = CommandContext.table(
                page.events().reversed(),
                List.of("TIME", "SEEN BY", "EVENT"),
                (rows, event) -> rows.row(
                        time(event.atMillis()),
                        String.join(",", event.seenBy()),
                        event.text() + (event.who().isEmpty() ? "" : " (by " + event.who() + ")")));
        return (page.moreEvents() ? "only the newest " + page.events().size() + " events:\n" : "") + table;
    }
}
