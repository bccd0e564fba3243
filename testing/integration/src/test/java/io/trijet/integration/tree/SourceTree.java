// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.tree;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The project's tracked Java sources, read once.
public final class SourceTree {
    /// The folders that hold modules. Each may depend only on those before it.
    static final List<String> FOLDERS = List.of("core", "node", "cli", "lab", "testing");

    private static final Map<String, List<Source>> SOURCES = new ConcurrentHashMap<>();

    private SourceTree() {}

    /// One source file: its module, its path below the project's root, its text.
    record Source(String module, Path path, String text) {
        boolean isPackageInfo() {
            return path.endsWith("package-info.java");
        }
    }

    /// Tests run in their module's directory; the root is the one above that has the launcher.
    public static Path root() {
        Path here = Path.of("").toAbsolutePath();
        while (!Files.exists(here.resolve("ARCHITECTURE.md"))) {
            Path above = here.getParent();
            if (above == null)
                throw new IllegalStateException(
                        "no ARCHITECTURE.md above " + Path.of("").toAbsolutePath());
            here = above;
        }
        return here;
    }

    static List<String> modules() {
        return List.copyOf(directories().keySet());
    }

    /// The directory of a module, in whichever folder it lies.
    public static Path directoryOf(String module) {
        return Objects.requireNonNull(directories().get(module), module);
    }

    private static SortedMap<String, Path> directories() {
        var found = new TreeMap<String, Path>();
        for (var folder : FOLDERS) {
            try (Stream<Path> children = Files.list(root().resolve(folder))) {
                children.filter(child -> Files.exists(child.resolve("pom.xml")))
                        .forEach(child -> found.put(child.getFileName().toString(), child));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return found;
    }

    static List<Source> main() {
        return SOURCES.computeIfAbsent("src/main/java", SourceTree::sources);
    }

    static List<Source> tests() {
        return SOURCES.computeIfAbsent("src/test/java", SourceTree::sources);
    }

    private static List<Source> sources(String below) {
        return modules().stream()
                .flatMap(module -> sources(module, below).stream())
                .toList();
    }

    private static List<Source> sources(String module, String below) {
        Path root = root();
        Path directory = directoryOf(module).resolve(below);
        if (!Files.isDirectory(directory)) return List.of();
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .map(file -> new Source(module, root.relativize(file), read(file)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
