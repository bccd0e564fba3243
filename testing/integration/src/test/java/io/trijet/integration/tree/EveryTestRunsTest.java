// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every test belongs to `./trijet test` or to `./trijet test --long`. The first runs all classes that are named as
/// tests and lack the tag `long`, the second those that have it.
final class EveryTestRunsTest {
    private static final Pattern HAS_TESTS =
            Pattern.compile("(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern OTHER_TAG = Pattern.compile(
            "@(?:[\\w.]+\\.)?Tags?\\((?<!^ {0,8}@Tag\\()|@Tag\\((?!\"(long|patient|needs:[a-z0-9.]+|limit:[a-z-]+)\"\\))",
            Pattern.MULTILINE);

    private static String read(String file) {
        return SourceTree.read(SourceTree.root().resolve(file));
    }

    private static boolean isFound(SourceTree.Source source) {
        return source.path().toString().endsWith("Test.java") || source.text().contains("abstract class ");
    }

    @Test
    void a_class_with_tests_is_named_as_one_and_lies_among_the_tests() {
        assertThat(SourceTree.tests())
                .filteredOn(source -> HAS_TESTS.matcher(source.text()).find())
                .isNotEmpty()
                .filteredOn(source -> !isFound(source))
                .extracting(SourceTree.Source::path)
                .isEmpty();
        assertThat(SourceTree.main())
                .filteredOn(source -> HAS_TESTS.matcher(source.text()).find())
                .extracting(SourceTree.Source::path)
                .isEmpty();
    }

    @Test
    void a_tag_is_of_a_known_kind_and_begins_its_line() {
        assertThat(SourceTree.tests())
                .filteredOn(source -> !source.path().endsWith("EveryTestRunsTest.java")
                        && OTHER_TAG.matcher(source.text()).find())
                .extracting(SourceTree.Source::path)
                .isEmpty();
    }

    @Test
    void the_runner_knows_the_package_of_every_program_that_a_test_needs() {
        var needs = Pattern.compile("@Tag\\(\"needs:(.*)\"");
        var packages = read("testing/programs.sh");
        assertThat(SourceTree.tests().stream()
                        .flatMap(source -> needs.matcher(source.text()).results()))
                .allSatisfy(tag -> assertThat(packages).contains("[" + tag.group(1) + "]="));
    }

    @Test
    void other_tags_are_noticed() {
        assertThat(List.of("@Tag(\"growth\")", "@Test @Tag(\"long\")", "@Tags({})"))
                .allMatch(line -> OTHER_TAG.matcher(line).find());
        assertThat(OTHER_TAG.matcher("    @Tag(\"long\")").find()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTRIBUTING.md", "docs/testing.md"})
    void the_tests_that_a_page_runs_exist(String page) {
        var named = Pattern.compile("trijet test (\\w+Test)#?(\\w*)")
                .matcher(read(page))
                .results();
        assertThat(named)
                .isNotEmpty()
                .allSatisfy(test -> assertThat(SourceTree.tests().stream()
                                .anyMatch(source -> source.path().endsWith(test.group(1) + ".java")
                                        && source.text().contains(" void " + test.group(2))))
                        .as(test.group())
                        .isTrue());
    }

    @Test
    void every_module_is_built() {
        for (var module : SourceTree.modules())
            assertThat(read("pom.xml"))
                    .contains("<module>" + SourceTree.root().relativize(SourceTree.directoryOf(module)) + "</module>");
    }

    @Test
    void every_script_that_tests_packages_is_run() throws IOException {
        try (var files = Files.list(SourceTree.root().resolve("package/test"))) {
            assertThat(files.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file)))
                    .isNotEmpty()
                    .allSatisfy(script ->
                            assertThat(read("testing/stages.sh")).contains(" package/test/" + script.getFileName()));
        }
    }

    @Test
    void every_test_of_the_web_pages_is_run() throws IOException {
        var runners = read("lab/web/test/run") + read("lab/web/test/soak/run");
        var web = SourceTree.root().resolve("lab/web");
        var tests = new ArrayList<Path>();
        // The web's own tests write their artefacts meanwhile.
        try (var entries = Files.newDirectoryStream(web.resolve("test"), entry -> !entry.endsWith("artefacts"))) {
            for (var entry : entries)
                try (var files = Files.walk(entry)) {
                    files.filter(file -> file.toString().endsWith(".test.ts")).forEach(tests::add);
                }
        }
        assertThat(tests)
                .isNotEmpty()
                .allSatisfy(test -> assertThat(runners).contains(" " + web.relativize(test.getParent())));
        assertThat(runners).contains(" --root ../../node/console\n");
        assertThat(read("testing/stages.sh")).contains(" lab/web/test/run\n", " lab/web/test/soak/run\n");
    }
}
