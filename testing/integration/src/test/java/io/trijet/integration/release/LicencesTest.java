// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `package/Licences.java` on made-up jars. `package/test/installed` checks its result for the real ones.
@Tag("long")
@Tag("patient")
final class LicencesTest {
    @TempDir
    private Path directory;

    @Test
    void a_jar_gets_all_its_own_texts_and_those_that_the_index_lists() throws Exception {
        jar("parser-1.jar", "META-INF/LICENSE", "META-INF/shaded/LICENSE", "META-INF/Floats-LICENSE");
        jar("netty-buffer-9.jar", "io/netty/Buffer.class");
        jar("server-1.jar", "io/trijet/server/Main.class");

        assertThat(collect()).matches(ShortProcess::succeeded);

        for (var text : List.of("LICENSE", "shaded/LICENSE", "Floats-LICENSE"))
            assertThat(directory.resolve("licences/parser-1.jar/" + text)).hasContent("META-INF/" + text);
        assertThat(directory.resolve("licences/netty-buffer-9.jar/LICENSE"))
                .content()
                .contains("Apache License");
        assertThat(directory.resolve("licences/netty-buffer-9.jar/NOTICE.txt"))
                .content()
                .contains("The Netty Project");
    }

    @Test
    void a_jar_without_a_licence_of_its_own_fails_the_package() throws Exception {
        jar("bare-1.jar", "org/bare/License.class");
        jar("partial-1.jar", "META-INF/NOTICE", "META-INF/Floats-LICENSE");

        var result = collect();

        assertThat(result.succeeded()).isFalse();
        assertThat(result.output()).contains("bare-1.jar has no licence text", "partial-1.jar has no licence text");
    }

    /// Writes a jar in which each entry contains its own name.
    private void jar(String name, String... entries) throws IOException {
        var file = Files.createDirectories(directory.resolve("jars")).resolve(name);
        try (var jar = new ZipOutputStream(Files.newOutputStream(file))) {
            for (var entry : entries) {
                jar.putNextEntry(new ZipEntry(entry));
                jar.write(entry.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private ShortProcess collect() throws Exception {
        var line = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java"),
                SourceTree.root().resolve("package/Licences.java"),
                directory.resolve("jars"),
                SourceTree.root().resolve("package/licences/index"),
                directory.resolve("licences"));
        return ShortProcess.run(line.stream().map(Path::toString).toList(), Duration.ofMinutes(1));
    }
}
