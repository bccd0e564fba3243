// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IBundleCoverage;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionDataStore;

/// The coverage of one module's main classes. `name` is its directory below `root`, such as `core/storage`.
record ModuleCoverage(Path root, String name, IBundleCoverage bundle) {
    private static final String CLASSES = "target/classes";
    private static final String SOURCES = "src/main/java";

    static ModuleCoverage analyze(Path root, String name, ExecutionDataStore data) throws IOException {
        var builder = new CoverageBuilder();
        new Analyzer(data, builder).analyzeAll(root.resolve(name, CLASSES).toFile());
        return new ModuleCoverage(root, name, builder.getBundle(name));
    }

    boolean isCore() {
        return name.startsWith("core/");
    }

    Path sourceDirectory() {
        return root.resolve(name, SOURCES);
    }

    /// Returns the source files by their path below the root.
    Map<String, ISourceFileCoverage> sources() {
        var sources = new TreeMap<String, ISourceFileCoverage>();
        for (var each : bundle.getPackages())
            for (var source : each.getSourceFiles()) sources.put(path(each.getName(), source.getName()), source);
        return sources;
    }

    /// Returns the methods and lambdas that never ran although they need a test, in source order.
    List<MissedMethod> missedMethods() throws IOException {
        var missed = new ArrayList<MissedMethod>();
        for (var each : bundle.getPackages())
            for (var type : each.getClasses())
                if (type.getMethodCounter().getMissedCount() > 0) missed.addAll(missedMethods(type));
        missed.sort(Comparator.comparing(MissedMethod::file).thenComparingInt(MissedMethod::line));
        return missed;
    }

    private List<MissedMethod> missedMethods(IClassCoverage type) throws IOException {
        var trivial = TrivialMethods.of(root.resolve(name, CLASSES, type.getName() + ".class"));
        var file = path(type.getPackageName(), type.getSourceFileName());
        return type.getMethods().stream()
                .filter(method -> method.getMethodCounter().getCoveredCount() == 0)
                .filter(method -> !trivial.contains(method.getName() + method.getDesc()))
                .map(method -> MissedMethod.of(file, type, method))
                .toList();
    }

    private String path(String directory, String file) {
        return String.join("/", name, SOURCES, directory, file);
    }
}
