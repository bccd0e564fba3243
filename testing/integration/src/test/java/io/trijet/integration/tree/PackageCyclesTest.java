// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.tree.SourceTree.Source;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Circles among the packages of a module: whoever reads or changes a package has to know what it imports,
/// and not who imports it. Between modules Maven sees to that.
final class PackageCyclesTest {
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?((?:[a-z]\\w*\\.)+[A-Z]\\w*)");

    /// An import that leads from one package of a module to another.
    private record Arrow(String from, String to, String example) {}

    @Test
    void no_packages_of_a_module_import_each_other_in_a_circle() {
        var byModule = SourceTree.main().stream().collect(Collectors.groupingBy(Source::module));
        var circles = byModule.values().stream()
                .flatMap(module -> inCircles(arrows(module)).stream())
                .map(Arrow::example)
                .toList();
        assertThat(circles)
                .as("one import of each circle must go: move a class, or hand over what it is needed for")
                .isEmpty();
    }

    @Test
    void only_the_imports_inside_a_cycle_are_reported() {
        var sources = List.of(
                source("a", "A", "b.B"),
                source("b", "B", "c.C"),
                source("c", "C", "b.B"),
                source("c", "D", "d.D"),
                source("d", "D", "elsewhere.E"));

        assertThat(inCircles(arrows(sources)))
                .extracting(Arrow::example)
                .containsExactly("b.B imports c.C", "c.C imports b.B");
    }

    private static Source source(String in, String name, String imported) {
        return new Source("m", Path.of(name + ".java"), "package " + in + ";\n\nimport " + imported + ";\n");
    }

    private static List<Arrow> arrows(List<Source> module) {
        var classes = module.stream().map(PackageCyclesTest::nameOf).collect(Collectors.toSet());
        Map<String, Arrow> found = new TreeMap<>();
        for (var source : module) {
            var name = nameOf(source);
            var imports = IMPORT.matcher(source.text());
            while (imports.find()) {
                var imported = imports.group(1);
                var arrow = new Arrow(packageOf(name), packageOf(imported), name + " imports " + imported);
                boolean isInside = classes.contains(imported) && !arrow.from.equals(arrow.to);
                if (isInside) found.putIfAbsent(arrow.from + " " + arrow.to, arrow);
            }
        }
        return List.copyOf(found.values());
    }

    /// Drops arrows from where none arrives and to where none begins, until only circles are left.
    private static List<Arrow> inCircles(List<Arrow> arrows) {
        Set<String> begins = new HashSet<>();
        Set<String> ends = new HashSet<>();
        for (var arrow : arrows) {
            begins.add(arrow.from);
            ends.add(arrow.to);
        }
        var left = arrows.stream()
                .filter(arrow -> ends.contains(arrow.from) && begins.contains(arrow.to))
                .toList();
        return left.size() == arrows.size() ? left : inCircles(left);
    }

    private static String nameOf(Source source) {
        var declared = PACKAGE.matcher(source.text());
        assertThat(declared.find()).as("package of " + source.path()).isTrue();
        return declared.group(1) + "."
                + String.valueOf(source.path().getFileName()).replace(".java", "");
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('.'));
    }
}
