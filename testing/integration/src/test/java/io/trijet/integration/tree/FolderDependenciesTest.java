// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that a top-level folder depends only on those before it in `SourceTree.FOLDERS`, except that all tests may
/// use the simulated environment (docs/decisions/0112).
final class FolderDependenciesTest {
    private static final String SIMULATED_ENVIRONMENT = "world";
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>(.*?)</dependency>");
    private static final Pattern OWN_GROUP = Pattern.compile("io\\.trijet|project\\.groupId");
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>([^<]+)<");
    private static final Pattern JAVA_IMPORT = Pattern.compile("(?m)^import (?:static )?io\\.trijet\\.(\\w+)\\.");

    /// Matches relative paths anywhere, so that aliases, style sheets and build scripts count as well as imports.
    private static final Pattern RELATIVE_PATH = Pattern.compile("(\\.\\./[\\w./-]+)");

    private final Path root = SourceTree.root();
    private final Map<String, Path> modules = SourceTree.modules().stream()
            .collect(Collectors.toMap(module -> module, module -> root.relativize(SourceTree.directoryOf(module))));

    @Test
    void no_pom_depends_on_a_higher_folder() {
        assertNoViolations(modules.values().stream()
                .map(module -> module.resolve("pom.xml"))
                .toList());
    }

    @Test
    void no_java_source_imports_from_a_higher_folder() {
        assertNoViolations(Stream.concat(SourceTree.main().stream(), SourceTree.tests().stream())
                .map(SourceTree.Source::path)
                .toList());
    }

    @Test
    void no_web_page_refers_to_a_higher_folder() throws IOException {
        for (var page : List.of("node/console", "lab/web")) assertNoViolations(webSources(root.resolve(page)));
    }

    @Test
    void only_the_simulator_and_the_fuzzer_are_programs_in_testing() {
        var programs = matches(Pattern.compile("(?m)^(?!script )(\\w+) "), read("package/commands"));

        assertThat(programs.filter(program -> pathOf(program).startsWith("testing")))
                .containsExactly("simulation", "fuzz");
    }

    @Test
    void the_package_takes_nothing_from_the_lab_or_from_testing() {
        var script = read("package/build");
        var packaged = matches(Pattern.compile("for module in ([a-z ]+);"), script)
                .flatMap(names -> Stream.of(names.split(" ", -1)));

        assertThat(packaged).isNotEmpty().allMatch(module -> rank(pathOf(module)) < rank(Path.of("lab")));
        assertThat(script).doesNotContain("lab/", "testing/");
    }

    @ParameterizedTest
    @CsvSource({
        "lab/lab, world, compile, 1",
        "lab/lab, world, runtime, 1",
        "lab/lab, world, test, 0",
        "node/server, tools, test, 1",
        "cli/tools, api, compile, 0"
    })
    void a_forbidden_dependency_is_found(String module, String used, String scope, int count) {
        var pom = """
                <dependency>
                  <groupId>io.trijet</groupId><artifactId>%s</artifactId><scope>%s</scope>
                </dependency>
                """.formatted(used, scope);

        assertThat(violations(Path.of(module, "pom.xml"), pom)).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({
        "node/server/src/main/A.java, import io.trijet.tools.Main;, 1",
        "core/shard/src/main/A.java, import static io.trijet.world.B.c;, 1",
        "core/shard/src/test/A.java, import io.trijet.world.B;, 0",
        "core/shard/src/test/A.java, import io.trijet.runtime.B;, 1",
        "node/console/src/a.ts, import type { B } from '../../../lab/web/src/b';, 1",
        "lab/web/src/a.ts, import { b } from '../../../node/console/src/b';, 0"
    })
    void a_forbidden_import_is_found(Path file, String text, int count) {
        assertThat(violations(file, text)).hasSize(count);
    }

    private void assertNoViolations(List<Path> files) {
        assertThat(files).isNotEmpty();
        assertThat(files.stream().flatMap(file -> violations(file, read(file.toString()))))
                .as("move what both need into the lower folder; the order is %s", SourceTree.FOLDERS)
                .isEmpty();
    }

    private Stream<String> violations(Path file, String text) {
        return dependencies(file, text).filter(used -> rank(used) > rank(file)).map(used -> file + " uses " + used);
    }

    private Stream<Path> dependencies(Path file, String text) {
        if (file.endsWith("pom.xml"))
            return matches(DEPENDENCY, text)
                    .filter(OWN_GROUP.asPredicate())
                    .flatMap(
                            entry -> checkedModules(matches(ARTIFACT, entry).limit(1), entry.contains("<scope>test<")));
        if (file.toString().endsWith(".java"))
            return checkedModules(matches(JAVA_IMPORT, text), file.toString().contains("/src/test/"));
        return matches(RELATIVE_PATH, text)
                .map(path -> file.resolveSibling(path).normalize());
    }

    private Stream<Path> checkedModules(Stream<String> names, boolean isTest) {
        return names.filter(name -> !(isTest && name.equals(SIMULATED_ENVIRONMENT)))
                .map(this::pathOf);
    }

    private List<Path> webSources(Path directory) throws IOException {
        var sources = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                if (entry.getFileName().toString().matches("node_modules|artefacts|README\\.md|\\..*")) continue;
                if (Files.isDirectory(entry)) sources.addAll(webSources(entry));
                else sources.add(root.relativize(entry));
            }
        }
        return sources;
    }

    private Path pathOf(String module) {
        return Objects.requireNonNull(modules.get(module), module);
    }

    private String read(String file) {
        return SourceTree.read(root.resolve(file));
    }

    private static int rank(Path path) {
        return SourceTree.FOLDERS.indexOf(path.getName(0).toString());
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
