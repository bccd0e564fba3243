// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/// Lists the files of a running broker. Unlike `Files.walk`, it tolerates files that are deleted meanwhile.
public final class LiveFiles {
    private LiveFiles() {}

    /// Returns the files in a directory and its subdirectories; none if it does not exist.
    public static Stream<Path> below(Path directory) {
        return Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Arrays::stream)
                .flatMap(file -> file.isDirectory() ? below(file.toPath()) : Stream.of(file.toPath()));
    }

    public static long bytesBelow(Path directory) {
        return below(directory).mapToLong(file -> file.toFile().length()).sum();
    }
}
