// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Writes the licences and notices of each third-party jar to `TO/NAME.jar/`: those in the jar, and those that the
/// index lists for it. Exits with 70 if a jar ends up without a licence. Usage: `Licences JARS INDEX TO`.
@SuppressWarnings("DefaultPackage") // It runs as a single source file.
final class Licences {
    private static final Pattern LEGAL_TEXT = Pattern.compile("(?i).*(licen[cs]e|notice|copying).*(?<!\\.class)");
    /// Matches the library's own licence, but neither a notice nor the licence of embedded code.
    private static final Pattern MAIN_LICENCE = Pattern.compile("(?i)(licen[cs]e|copying)(\\.txt|\\.md)?");

    void main(String[] arguments) throws IOException {
        var index = Path.of(arguments[1]);
        var unlicensed = new TreeSet<Path>();
        for (var jar : filesBelow(Path.of(arguments[0]))) {
            var to = Path.of(arguments[2]).resolve(jar.getFileName());
            try (var contents = FileSystems.newFileSystem(jar)) {
                if (Files.exists(contents.getPath("io/trijet"))) continue;
                copyTexts(contents.getPath("META-INF"), to);
            }
            for (var texts : listedFor(jar.getFileName(), index)) copyTexts(texts.toRealPath(), to);
            if (filesBelow(to).stream().noneMatch(file -> isNamed(MAIN_LICENCE, file)))
                unlicensed.add(jar.getFileName());
        }
        for (var jar : unlicensed) System.err.println("trijet: " + jar + " has no licence text: add a row to " + index);
        if (!unlicensed.isEmpty()) System.exit(70);
    }

    /// Returns the files and directories in the rows of the index that match the jar's name.
    private static List<Path> listedFor(Path jarName, Path index) throws IOException {
        return Files.readAllLines(index).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +")))
                .filter(row -> FileSystems.getDefault()
                        .getPathMatcher("glob:" + row.getFirst())
                        .matches(jarName))
                .flatMap(row -> row.stream().skip(1).map(index::resolveSibling))
                .toList();
    }

    /// Copies one text, or all texts below a directory with their relative paths. Fails rather than overwrite one.
    private static void copyTexts(Path from, Path to) throws IOException {
        var base = Files.isDirectory(from) ? from : from.getParent();
        for (var file : filesBelow(from)) {
            if (!isNamed(LEGAL_TEXT, file)) continue;
            var target = to.resolve(base.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }

    private static boolean isNamed(Pattern name, Path file) {
        return name.matcher(file.getFileName().toString()).matches();
    }

    private static List<Path> filesBelow(Path path) throws IOException {
        if (!Files.exists(path)) return List.of();
        try (var files = Files.walk(path)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
