// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import java.util.Locale;

/// The result of one check. `remedy` is empty if the check passed.
record CheckResult(Verdict verdict, String subject, String found, String remedy) {
    enum Verdict {
        OK,
        /// The node works, but not as well as it could.
        WARNING,
        /// The node cannot start, or cannot serve clients.
        PROBLEM
    }

    static CheckResult ok(String subject, String found) {
        return new CheckResult(Verdict.OK, subject, found, "");
    }

    static CheckResult warning(String subject, String found, String remedy) {
        return new CheckResult(Verdict.WARNING, subject, found, remedy);
    }

    static CheckResult problem(String subject, String found, String remedy) {
        return new CheckResult(Verdict.PROBLEM, subject, found, remedy);
    }

    String toText() {
        var line = String.format("%-8s %-12s %s", verdict.name().toLowerCase(Locale.ROOT), subject, found);
        return remedy.isEmpty() ? line : line + "\n" + " ".repeat(22) + "-> " + remedy;
    }
}
