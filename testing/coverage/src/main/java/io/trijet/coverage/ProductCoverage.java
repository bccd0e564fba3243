// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jacoco.core.tools.ExecFileLoader;
import org.jacoco.report.DirectorySourceFileLocator;
import org.jacoco.report.FileMultiReportOutput;
import org.jacoco.report.html.HTMLFormatter;

/// The merged coverage of the product in a set of JVMs: the modules in `core/`, `node/` and `cli/`, without generated
/// code.
record ProductCoverage(List<ModuleCoverage> modules) {
    private static final List<String> FOLDERS = List.of("core", "node", "cli");
    private static final String GENERATED = "core/grpc";

    /// Merges the execution data in these directories.
    static ProductCoverage load(Path root, Path... directories) throws IOException {
        var loader = new ExecFileLoader();
        for (var directory : directories)
            for (var file : list(directory)) if (file.toString().endsWith(".exec")) loader.load(file.toFile());
        var modules = new ArrayList<ModuleCoverage>();
        for (var name : moduleNames(root))
            modules.add(ModuleCoverage.analyze(root, name, loader.getExecutionDataStore()));
        return new ProductCoverage(modules);
    }

    private static List<String> moduleNames(Path root) throws IOException {
        var names = new ArrayList<String>();
        for (var folder : FOLDERS)
            for (var module : list(root.resolve(folder)))
                if (Files.exists(module.resolve("pom.xml"))) names.add(folder + "/" + module.getFileName());
        names.remove(GENERATED);
        return names;
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.exists(directory)) return List.of();
        try (var files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    ProductCoverage core() {
        return new ProductCoverage(
                modules.stream().filter(ModuleCoverage::isCore).toList());
    }

    /// Returns the methods that never ran, except those named in `exempt`.
    List<MissedMethod> missedMethods(Set<String> exempt) throws IOException {
        var missed = new ArrayList<MissedMethod>();
        for (var module : modules) missed.addAll(module.missedMethods());
        missed.removeIf(method -> exempt.contains(method.name()));
        return missed;
    }

    void writeHtml(Path directory, String title) throws IOException {
        var report = new HTMLFormatter().createVisitor(new FileMultiReportOutput(directory.toFile()));
        report.visitInfo(List.of(), List.of());
        var group = report.visitGroup(title);
        for (var module : modules)
            group.visitBundle(
                    module.bundle(),
                    new DirectorySourceFileLocator(module.sourceDirectory().toFile(), "UTF-8", 4));
        report.visitEnd();
    }
}
