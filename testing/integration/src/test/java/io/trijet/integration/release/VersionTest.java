// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the files which repeat the version of `pom.xml` agree with it.
final class VersionTest {
    private static final List<String> PLACES = List.of("pom.xml", "README.md", "docs", "package");
    /// Matches the version in the POM, in the chart, and in the name of a package or an image.
    private static final Pattern MENTION =
            Pattern.compile("(?m)(?:<revision>|^version: |^appVersion: |trijet[-_:])\"?v?(\\d+\\.\\d+\\.\\d+)");

    @Test
    void every_file_names_the_version_of_the_pom() throws IOException {
        assertThat(filesByVersion(SourceTree.root()))
                .as("run package/set-version")
                .hasSize(1);
    }

    @Test
    void the_web_pages_have_no_version_of_their_own() {
        for (var page : List.of("node/console", "lab/web"))
            assertThat(SourceTree.root().resolve(page + "/package.json"))
                    .content()
                    .doesNotContain("\"version\"");
    }

    @Test
    void one_command_changes_the_version_everywhere(@TempDir Path copy) throws Exception {
        for (var place : PLACES)
            ShortProcess.require("cp", "-R", SourceTree.root().resolve(place).toString(), copy.toString());
        var script = copy.resolve("package/set-version").toString();

        ShortProcess.require(script, "17.0.10");
        assertThatIOException()
                .isThrownBy(() -> ShortProcess.require(script, "18.0"))
                .withMessageContaining("MAJOR.MINOR.PATCH");

        var files = filesByVersion(copy);
        assertThat(files).containsOnlyKeys("17.0.10");
        assertThat(files.get("17.0.10"))
                .contains("pom.xml", "docs/upgrade.md", "package/compose.yaml", "package/helm/trijet/Chart.yaml");
    }

    private static Map<String, List<String>> filesByVersion(Path root) throws IOException {
        var found = new TreeMap<String, List<String>>();
        for (var place : PLACES)
            try (var files = Files.walk(root.resolve(place))) {
                for (var file : files.filter(Files::isRegularFile).toList())
                    // This character set also reads pictures.
                    MENTION.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(mention -> found.computeIfAbsent(mention.group(1), _ -> new ArrayList<>())
                                    .add(root.relativize(file).toString()));
            }
        return found;
    }
}
