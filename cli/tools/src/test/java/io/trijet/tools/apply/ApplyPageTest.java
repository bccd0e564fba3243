// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `docs/apply.md` names every key that a file may have, and no other.
final class ApplyPageTest {
    private static final Pattern KEY = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|");

    private static List<String> keysUnder(String word) throws Exception {
        var page = Files.readString(Path.of("..", "..", "docs", "apply.md"));
        var heading = Pattern.compile("(?m)^" + word + "\\b.*:$").matcher(page);
        assertThat(heading.find()).isTrue();
        var rest = page.substring(heading.end() + 2);
        int end = rest.indexOf("\n\n", rest.indexOf("|"));
        return KEY.matcher(end < 0 ? rest : rest.substring(0, end))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void the_page_has_a_row_with_the_declaration_of_every_setting() throws Exception {
        var rows = Stream.concat(TopicSettings.ALL.all().stream(), GroupSettings.ALL.all().stream())
                .map(ApplyPageTest::row)
                .toList();

        var page = Files.readAllLines(Path.of("..", "..", "docs", "apply.md"));
        assertThat(rows.stream().filter(row -> !page.contains(row)))
                .as("rows that docs/apply.md lacks")
                .isEmpty();
    }

    private static String row(Setting<?, ?> setting) {
        var cells = List.of(
                code(setting.key()),
                setting.type().expected(),
                code(setting.defaultText()),
                setting.text(),
                setting.hasOption() ? "yes" : "",
                code(setting.isAttribute() ? setting.storedName() : ""),
                setting.requirement()
                        .map(needed ->
                                needed.subject() + ": level " + needed.level() + (needed.needsRaft() ? ", `raft`" : ""))
                        .orElse(""));
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    @Test
    void the_page_has_the_keys_of_topics_groups_users_and_quotas() throws Exception {
        assertThat(keysUnder("Topics")).isEqualTo(Settings.OF_TOPIC.keys());
        assertThat(keysUnder("Groups")).isEqualTo(Settings.OF_GROUP.keys());
        assertThat(keysUnder("Users")).isEqualTo(UserReader.KEYS);
        assertThat(keysUnder("Quotas")).isEqualTo(ScopeReader.QUOTAS);
    }
}
