// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that Trijet's version identifies its feature level. Package managers, image tags and installation directories
/// distinguish builds only by version.
final class LevelVersionsTest {
    /// Version 0.2.0 was released with levels 2, 3 and 4, so the rule starts here.
    private static final int FIRST_LISTED_LEVEL = 4;
    /// The version that introduced each level, in order. Only append to this list.
    private static final List<Version> INTRODUCED_IN =
            Stream.of("0.2.0", "0.3.0", "0.4.0").map(Version::parse).toList();

    @Test
    void a_new_feature_level_needs_a_new_version() throws IOException {
        var advice = "for a new level, run package/set-version and append that version to INTRODUCED_IN";
        assertThat(INTRODUCED_IN)
                .as(advice)
                .hasSize(FeatureLevel.NEWEST - FIRST_LISTED_LEVEL + 1)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(version()).as(advice).isGreaterThanOrEqualTo(INTRODUCED_IN.getLast());
    }

    @Test
    void the_changelog_starts_with_this_version_and_its_level() throws IOException {
        assertThat(find("(?m)^## (.*)", "CHANGELOG.md"))
                .startsWith(version() + ", feature level " + FeatureLevel.NEWEST);
    }

    @Test
    void the_upgrade_page_lists_the_newest_level() throws IOException {
        assertThat(read("docs/upgrade.md"))
                .contains("| " + INTRODUCED_IN.getLast() + " | " + FeatureLevel.NEWEST + " |");
    }

    private static Version version() throws IOException {
        return Version.parse(find("<revision>([^<]+)", "pom.xml"));
    }

    private static String find(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(read(file))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of("..", "..", file));
    }
}
