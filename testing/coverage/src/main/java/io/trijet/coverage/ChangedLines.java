// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jacoco.core.analysis.ICounter;

/// The lines that a change adds or modifies, by file.
final class ChangedLines {
    private static final Pattern HUNK = Pattern.compile("@@ -\\S+ \\+(\\d+)(?:,(\\d+))? @@");
    private static final String NEW_FILE = "+++ b/";

    private final Map<String, BitSet> byFile = new TreeMap<>();

    /// Parses the output of `git diff --unified=0`.
    ChangedLines(List<String> diff) {
        var lines = new BitSet();
        for (var line : diff) {
            if (line.startsWith(NEW_FILE))
                lines = byFile.computeIfAbsent(line.substring(NEW_FILE.length()), _ -> new BitSet());
            var hunk = HUNK.matcher(line);
            if (!hunk.lookingAt()) continue;
            int first = Integer.parseInt(hunk.group(1));
            lines.set(first, first + (hunk.group(2) == null ? 1 : Integer.parseInt(hunk.group(2))));
        }
    }

    /// Returns the module's changed lines that never ran, each as `file:line: text`.
    List<String> missedIn(ModuleCoverage module) throws IOException {
        var missed = new ArrayList<String>();
        for (var source : module.sources().entrySet()) {
            var changed = byFile.get(source.getKey());
            if (changed == null) continue;
            var text = Files.readAllLines(module.root().resolve(source.getKey()));
            changed.stream()
                    .filter(line -> source.getValue().getLine(line).getStatus() == ICounter.NOT_COVERED)
                    .forEach(line -> missed.add(source.getKey() + ":" + line + ": "
                            + text.get(line - 1).strip()));
        }
        return missed;
    }
}
