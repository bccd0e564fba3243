// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.Verdict;
import io.trijet.harness.chaos.judge.ViolationKind;
import io.trijet.protocol.text.TextTable;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Formats results as a text table with one line per run. Pure.
final class ResultTable {
    private static final String[] HEADER = ("scenario,mode,verdict,ok,failed,unknown,orders,reminders,lost,dup,"
                    + "reordered,gaps,back,identical,writers/term,silent s,one group s,consumers s")
            .split(",", -1);

    private ResultTable() {}

    static String text(List<ChaosResult> results) {
        var table = new TextTable(HEADER);
        for (var result : results) table.row(cells(result));
        var text = new StringBuilder(table.toString());
        for (var result : results) {
            if (result.why().isEmpty()) continue;
            text.append("\n" + result.scenario() + " (" + result.mode() + "): " + result.why() + "\n");
            result.examples().values().forEach(named -> named.forEach(one -> text.append("  " + one + "\n")));
        }
        return text.toString();
    }

    private static Object[] cells(ChaosResult result) {
        if (result.verdict() == Verdict.NOT_RUN)
            return Stream.concat(
                            Stream.of(result.scenario(), result.mode(), "not run"),
                            Collections.nCopies(HEADER.length - 3, "-").stream())
                    .toArray();
        return new Object[] {
            result.scenario(),
            result.mode(),
            result.verdict().name().toLowerCase(Locale.ROOT),
            result.sends().ok(),
            result.sends().failed(),
            result.sends().unknown(),
            result.deferred().committed() + result.deferred().rolledBack(),
            result.deferred().reminders(),
            result.finding(ViolationKind.LOST) + result.finding(ViolationKind.MISPLACED),
            result.duplicated(),
            result.finding(ViolationKind.REORDERED) + result.finding(ViolationKind.UNORDERED_STREAM),
            result.finding(ViolationKind.GAPS) + result.finding(ViolationKind.HOLES),
            result.finding(ViolationKind.OFFSETS_WENT_BACK) + result.finding(ViolationKind.ENDS_WENT_BACK),
            result.replicasIdentical() ? "yes" : "NO",
            result.finding(ViolationKind.CONTESTED_TERMS) == 0 ? "1" : "MORE",
            seconds(result.silentMillis()),
            seconds(result.silentShardMillis()),
            seconds(result.waitedMillis())
        };
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f", millis / 1e3);
    }
}
