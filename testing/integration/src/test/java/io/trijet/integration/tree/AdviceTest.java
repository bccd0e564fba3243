// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.tree.SourceTree.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Advice in the program's messages and its pages: it loses no data.
final class AdviceTest {
    /// A directory that a node cannot use may have the only copy of a message. To move it aside helps as well.
    private static final Pattern DELETES_DATA = Pattern.compile(
            "(?i)\\b(wipe|delete|remove|erase|empty) (this|the|that|their|its|your|each|all|every)\\b[^.;:|]{0,30}"
                    + "\\b(node|data directory|data directories)\\b(?! of)"
                    + "|\\bformat (this|the|it|that)\\b[^.;:|]{0,30}\\banew\\b|\\brm -rf? /var/lib");

    /// Notes for the test that types the pages: it takes disks away.
    private static final Pattern HIDDEN = Pattern.compile("(?s)<!--.*?-->");

    private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern TEXT = Pattern.compile("\"(?:[^\"\\\\\\n]|\\\\.)*\"");

    @Test
    void nobody_is_asked_to_delete_a_data_directory() throws IOException {
        var found = new ArrayList<String>();
        for (var source : SourceTree.main()) for (var text : texts(source)) if (isBad(text)) found.add(text);
        try (var pages = Files.list(SourceTree.root().resolve("docs"))) {
            for (var page : pages.filter(Files::isRegularFile).toList())
                HIDDEN.matcher(SourceTree.read(page))
                        .replaceAll("")
                        .lines()
                        .filter(AdviceTest::isBad)
                        .forEach(found::add);
        }
        assertThat(found)
                .as("say what to check first, and to move it aside: DataDirectory.REPLACEMENT")
                .isEmpty();
        assertThat(isBad("delete their data directories and run 'trijet format' on each"))
                .isTrue();
    }

    /// `./trijet` is in a checkout, and servers have a package.
    @Test
    void nodes_name_commands_that_servers_have() {
        var nodes = List.of(
                "api",
                "broker",
                "cluster",
                "controller",
                "dispatch",
                "session",
                "http",
                "protocol",
                "replication",
                "runtime",
                "config",
                "entrance",
                "offline",
                "server",
                "shard",
                "storage",
                "watchdog");
        assertThat(SourceTree.main())
                .filteredOn(source -> nodes.contains(source.module()))
                .isNotEmpty()
                .flatExtracting(AdviceTest::texts)
                .noneMatch(text -> text.contains("./trijet"));
    }

    private static boolean isBad(String text) {
        return DELETES_DATA.matcher(text).find();
    }

    private static List<String> texts(Source source) {
        var joined = JOINED.matcher(source.text()).replaceAll("");
        return TEXT.matcher(joined).results().map(match -> match.group()).toList();
    }
}
