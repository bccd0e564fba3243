// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/// Creates temporary directories in the checkout, because the usual place may be in memory, where nothing is cold.
public final class OnDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
        return Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "page-cache");
    }

    public static void assumePageCache(Path directory) throws IOException {
        var type = Files.getFileStore(directory).type();
        assumeTrue(Set.of("ext4", "xfs", "overlay").contains(type), "cannot evict single pages on " + type);
    }
}
