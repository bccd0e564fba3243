// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the committed bundles of the console and the dashboard were built from the current sources.
final class BundleTest {
    private static final Path CONSOLE = Path.of("../../node/console");
    private static final Path DASHBOARD = Path.of("../web");
    private static final Pattern BUILD_FILE = Pattern.compile("build|bundle|.*\\.(html|json|mjs|ts)");
    private static final String REBUILD = "the sources have changed: run lab/web/build and commit what it writes";

    @Test
    void the_console_was_built_from_the_present_sources() throws Exception {
        var bundle = Path.of("../../node/entrance/src/main/resources/io/trijet/entrance/http/console");

        assertThat(Files.readString(bundle.resolve("sources.sha256")).strip())
                .as(REBUILD)
                .isEqualTo(hash(CONSOLE));
    }

    @Test
    void the_dashboard_was_built_from_the_present_sources() throws Exception {
        assertThat(resource("sources.sha256").strip()).as(REBUILD).isEqualTo(hash(CONSOLE, DASHBOARD));
    }

    @Test
    void the_page_names_only_files_that_are_there() throws Exception {
        var page = resource("index.html");
        var names = Pattern.compile("(?:src|href)=\"/([^\"]+)\"")
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(names).isNotEmpty();
        for (var name : names) assertThat(resource(name)).isNotEmpty();
    }

    private static String resource(String name) throws IOException {
        try (var stream = Lab.class.getResourceAsStream("web/" + name)) {
            assertThat(stream)
                    .as("resource web/%s, which lab/web/build writes", name)
                    .isNotNull();
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Computes the same hash as `node/console/stamp.mjs`.
    private static String hash(Path... pages) throws Exception {
        var digest = MessageDigest.getInstance("SHA-256");
        for (var page : pages) {
            for (var path : sources(page)) {
                var text = Files.readString(page.resolve(path)).replace("\r\n", "\n");
                digest.update((path + "\n" + text + "\0").getBytes(StandardCharsets.UTF_8));
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static List<String> sources(Path page) throws IOException {
        try (var top = Files.list(page);
                var below = Files.walk(page.resolve("src"))) {
            var buildFiles = top.filter(
                    file -> BUILD_FILE.matcher(file.getFileName().toString()).matches());
            return Stream.concat(buildFiles, below)
                    .filter(Files::isRegularFile)
                    .map(file -> page.relativize(file).toString().replace('\\', '/'))
                    .sorted()
                    .toList();
        }
    }
}
