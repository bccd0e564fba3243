// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bug;

import io.trijet.protocol.text.TextTable;
import org.jspecify.annotations.Nullable;

/// The result of one bug demonstration. Its JSON is the last line of `GET /challenge/level14/bug`.
public record BugResult(
        int bug, String title, String question, Side naive, Side fixed, String why, String code, String paper) {

    /// The result of one variant. `lost` counts the `acknowledged` messages that are missing; `failedSends` were
    /// rejected or got no response. `outageMillis` is the time without service, or null if it was not measured.
    /// `remark` holds further observations.
    public record Side(
            String setting,
            long acknowledged,
            long lost,
            long failedSends,
            @Nullable Long outageMillis,
            String remark) {}

    static BugResult of(Bug bug, Side naive, Side fixed) {
        var lesson = bug.lesson();
        return new BugResult(
                bug.number(),
                lesson.title(),
                lesson.question(),
                naive,
                fixed,
                lesson.why(),
                lesson.code(),
                lesson.paper());
    }

    /// Formats the result as human-readable text.
    String toText() {
        var table = new TextTable("", "NAIVE", "FIXED")
                .row("setting", naive.setting(), fixed.setting())
                .row("acknowledged", naive.acknowledged(), fixed.acknowledged())
                .row("lost", naive.lost(), fixed.lost())
                .row("failed sends", naive.failedSends(), fixed.failedSends())
                .row("outage", outage(naive), outage(fixed))
                .row("remark", naive.remark(), fixed.remark());
        return "Bug " + bug + ": " + title + "\n" + question + "\n\n" + table + "\n" + why + "\ncode:  " + code
                + "\npaper: " + paper + "\n";
    }

    private static String outage(Side side) {
        return side.outageMillis() == null ? "-" : side.outageMillis() + " ms";
    }
}
