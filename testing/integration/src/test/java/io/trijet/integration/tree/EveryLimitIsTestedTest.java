// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Every limit in `docs/limits.md` has a test with the tag `limit:KEY`, and every such tag has a row.
final class EveryLimitIsTestedTest {
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"limit:([^\"]*)\"\\)");
    /// By the heading above a table.
    private static final Map<String, String> PREFIXES = Map.of("The gRPC port", "grpc-", "HTTP", "http-");

    /// The keys of the tables whose first column is headed `limit` or `key`. A cell may name several.
    private static Set<String> rows(String page) {
        var keys = new TreeSet<String>();
        var prefix = "";
        boolean isInTable = false;
        for (var line : page.lines().toList()) {
            if (line.startsWith("#"))
                prefix = PREFIXES.getOrDefault(line.replace("#", "").strip(), "");
            if (!line.startsWith("|")) isInTable = false;
            else if (line.startsWith("| limit |") || line.startsWith("| key |")) isInTable = true;
            else if (isInTable && !line.startsWith("|-"))
                for (var name : line.substring(1, line.indexOf('|', 1)).split(",", -1))
                    keys.add(prefix + name.strip().replace("`", "").replace(' ', '-'));
        }
        return keys;
    }

    @Test
    void the_tags_of_the_tests_are_the_rows_of_the_page() {
        var tags = SourceTree.tests().stream()
                .flatMap(source -> TAG.matcher(source.text()).results())
                .map(tag -> tag.group(1))
                .collect(Collectors.toSet());
        var rows = rows(SourceTree.read(SourceTree.root().resolve("docs/limits.md")));

        assertThat(rows).contains("max-topics", "grpc-outbound-total", "http-request-body");
        assertThat(tags)
                .filteredOn(tag -> !rows.contains(tag))
                .as("tags without a row")
                .isEmpty();
        assertThat(rows)
                .filteredOn(row -> !tags.contains(row))
                .as("rows without a test")
                .isEmpty();
    }
}
