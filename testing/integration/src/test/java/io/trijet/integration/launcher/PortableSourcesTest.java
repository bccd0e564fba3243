// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Static checks for what would break the launcher or the checkout on macOS. They need no Bash 3.2.
final class PortableSourcesTest {
    private static final Pattern UNPORTABLE = Pattern.compile(String.join(
            "|",
            // Case conversion, transformations, negative indexes and negative lengths.
            "\\$\\{\\w+(\\[[^]]*])?([,^]|@\\w)|\\$\\{\\w+\\[-|\\$\\{\\w+:\\w*:-\\d",
            // Newer builtins, options and variables.
            "\\b(mapfile|readarray|coproc|shopt|BASHPID|EPOCH\\w+|SRANDOM)\\b",
            "\\b(declare|local|readonly|typeset) -\\w*[Aglnu]|\\bwait -|\\[ (! )?-v |%\\(.*\\)T",
            "\\bread [^;|]*-(N|i|t \\d*\\.)",
            // Newer operators, and extended patterns, which Bash 3.2 does not parse by default.
            "\\|&|&>>|;&|(?<!\\$)\\{\\w+}[<>]|= [^ ']*[@?*+!]\\(",
            // GNU tools and options.
            "\\b(timeout|sha256sum|realpath|stat|mktemp|setsid|seq|tac) |readlink -|sed -i|grep -\\w*P"));

    @Test
    void the_launcher_uses_neither_newer_bash_nor_gnu_tools() throws IOException {
        for (var script : Checkout.scripts())
            assertThat(Files.readAllLines(SourceTree.root().resolve(script)))
                    .as(script)
                    .filteredOn(line -> !line.strip().startsWith("#"))
                    .filteredOn(UNPORTABLE.asPredicate())
                    .isEmpty();
    }

    @Test
    void unportable_lines_are_noticed() {
        assertThat("""
                echo ${name,,}
                echo ${name@Q}
                echo ${list[-1]}
                echo ${name:0:-1}
                mapfile -t lines
                local -A table
                wait -n
                [[ -v name ]]
                read -r -t 0.5 line
                make |& tee log
                a) one ;;&
                exec {lock}>file
                [[ $1 != @(help|version) ]]
                timeout 5 java
                readlink -f .
                """.lines()).allMatch(UNPORTABLE.asPredicate());
    }

    @Test
    void no_tracked_files_differ_only_in_case() throws Exception {
        assumeTrue(Files.exists(SourceTree.root().resolve(".git")), "needs a Git checkout");
        var files = ShortProcess.require("git", "-C", SourceTree.root().toString(), "ls-files");
        assertThat(files.lines().distinct().map(file -> file.toLowerCase(Locale.ROOT)))
                .contains("trijet")
                .doesNotHaveDuplicates();
    }
}
