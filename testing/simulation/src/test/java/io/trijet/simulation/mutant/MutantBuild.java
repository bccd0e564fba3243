// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// Compiles patched source files against a checkout that was built with its tests. Thread-safe. The compiler runs in
/// this JVM, so it warms up and indexes the jars only once.
final class MutantBuild {
    private final Path root;
    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files =
            compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8);

    MutantBuild(Path root) {
        this.root = root;
    }

    Path directoryOf(String module) throws IOException {
        try (var folders = Files.list(root)) {
            return folders.map(folder -> folder.resolve(module))
                    .filter(directory -> Files.exists(directory.resolve("pom.xml")))
                    .findFirst()
                    .orElseThrow(() -> new IOException("there is no module " + module));
        }
    }

    /// The class path of the module's tests.
    List<Path> classPath(String module) throws IOException {
        var target = directoryOf(module).resolve("target");
        var all = new ArrayList<>(List.of(target.resolve("test-classes"), target.resolve("classes")));
        for (var jar :
                Files.readString(target.resolve("test-class-path")).strip().split(File.pathSeparator, -1))
            all.add(Path.of(jar));
        return all;
    }

    /// Writes the patched sources and their classes to `directory`.
    synchronized void compile(MutantPatch patch, Path directory) throws IOException {
        var sources = new ArrayList<Path>();
        for (var source : patch.applied(root).entrySet())
            sources.add(
                    Files.writeString(directory.resolve(Path.of(source.getKey()).getFileName()), source.getValue()));
        // A patch may also change a module that its test does not use.
        var classPath = new ArrayList<>(classPath(patch.module()));
        classPath.addAll(classPath("simulation"));
        files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(directory));
        var errors = new StringWriter();
        var options = List.of("-nowarn", "-Xmaxerrs", "5", "-proc:none", "-implicit:none");
        var task = compiler.getTask(errors, files, null, options, null, files.getJavaFileObjectsFromPaths(sources));
        if (!task.call()) throw new IOException(patch + " does not compile:\n" + errors);
    }
}
