// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.mutant;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One planted fault: a unified diff below a head with these lines.
///
/// ```
/// Mutant: what is wrong
/// Fault: the commit that fixed this fault, if the product once had it (optional)
/// Caught by: sim OPTIONS | test MODULE CLASS[#METHOD]
/// Seeds: how many the simulator may need
/// Hint: the seed or test method that caught it last time (optional)
/// ```
record MutantPatch(Path file, List<String> lines) {
    private static final String SUFFIX = ".patch";

    /// The text of one place in a source file, before and after the patch.
    private record Hunk(String source, StringBuilder before, StringBuilder after) {}

    /// Reads the patches of a directory, in the order of their numbers.
    static List<MutantPatch> allIn(Path directory) throws IOException {
        var all = new ArrayList<MutantPatch>();
        try (var files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (var file : files) all.add(new MutantPatch(file, Files.readAllLines(file)));
        }
        all.sort(Comparator.comparingInt(MutantPatch::number).thenComparing(MutantPatch::name));
        return all;
    }

    String name() {
        return file.getFileName().toString().replace(SUFFIX, "");
    }

    int number() {
        return Integer.parseInt(name().substring(0, name().indexOf('-')));
    }

    Optional<String> head(String key) {
        return head().stream()
                .filter(line -> line.startsWith(key + ": "))
                .map(line -> line.substring(key.length() + 2))
                .findFirst();
    }

    private List<String> head() {
        return lines.stream()
                .takeWhile(line -> line.matches("[A-Z][a-z ]+: .*"))
                .toList();
    }

    List<String> caughtBy() {
        return List.of(head("Caught by").orElse("").split(" ", -1));
    }

    boolean isForSeeds() {
        return caughtBy().getFirst().equals("sim");
    }

    /// The module that runs the seeds or the test.
    String module() {
        return isForSeeds() ? "simulation" : caughtBy().get(1);
    }

    void writeHint(String hint) throws IOException {
        var changed = new ArrayList<>(head());
        changed.removeIf(line -> line.startsWith("Hint: "));
        changed.add("Hint: " + hint);
        changed.addAll(lines.subList(head().size(), lines.size()));
        Files.write(file, changed);
    }

    /// Returns the patched text of each source file, by its path below `root`. Line numbers are ignored, so the old
    /// text of each hunk must occur exactly once.
    Map<String, String> applied(Path root) throws IOException {
        var texts = new TreeMap<String, String>();
        for (var hunk : hunks()) {
            var text = texts.get(hunk.source);
            if (text == null) text = Files.readString(root.resolve(hunk.source));
            var before = hunk.before.toString();
            if (!text.contains(before) || text.indexOf(before) != text.lastIndexOf(before))
                throw new IOException(name() + " no longer applies to " + hunk.source + ": make it anew");
            texts.put(hunk.source, text.replace(before, hunk.after));
        }
        return texts;
    }

    private List<Hunk> hunks() {
        var all = new ArrayList<Hunk>();
        var source = "";
        for (var line : lines) {
            if (line.startsWith("--- a/")) source = line.substring("--- a/".length());
            else if (line.startsWith("@@ ")) all.add(new Hunk(source, new StringBuilder(), new StringBuilder()));
            else if (!all.isEmpty() && line.matches("[-+ ].*") && !line.startsWith("+++ b/")) {
                if (!line.startsWith("+"))
                    all.getLast().before.append(line.substring(1)).append('\n');
                if (!line.startsWith("-"))
                    all.getLast().after.append(line.substring(1)).append('\n');
            }
        }
        return all;
    }

    @Override
    public String toString() {
        return name();
    }
}
