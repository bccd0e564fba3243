// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Extracts each library's licence and notice files to `TO/NAME.jar/`. Usage: `Licences JARS TO`.
void main(String[] arguments) throws IOException {
    try (var jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
        for (var jar : jars) copy(jar, Path.of(arguments[1], jar.getFileName().toString()));
    }
}

static final Pattern TEXT = Pattern.compile("(?i)META-INF/(.*/)?(licen[cs]e|notice|copying)[^/]*");

void copy(Path jar, Path to) throws IOException {
    try (var file = new ZipFile(jar.toFile())) {
        var texts = file.stream()
                .filter(entry -> !entry.isDirectory() && !entry.getName().endsWith(".class"))
                .filter(entry -> TEXT.matcher(entry.getName()).matches())
                .sorted(Comparator.comparing(ZipEntry::getName))
                .toList();
        for (var text : texts) {
            Files.createDirectories(to);
            var name = Path.of(text.getName()).getFileName();
            Files.copy(file.getInputStream(text), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
