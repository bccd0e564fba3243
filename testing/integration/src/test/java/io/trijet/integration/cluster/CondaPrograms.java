// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import static org.junit.jupiter.api.Assumptions.abort;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.machine.UserCache;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Installs the packages of a product from conda-forge into the user's cache, once for each set of versions.
public record CondaPrograms(String product, List<String> packages) {
    /// The directory with the programs. Skips the test where there is no installer.
    public Path directory() throws IOException, InterruptedException {
        var cache = Files.createDirectories(UserCache.directory().resolve(product.toLowerCase(Locale.ROOT)));
        var prefix = cache.resolve(Integer.toHexString(packages.hashCode()));
        try (var lock = FileChannel.open(cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = lock.lock()) {
            if (!Files.exists(prefix.resolve("complete"))) install(prefix);
        }
        return prefix.resolve("bin");
    }

    private void install(Path prefix) throws IOException, InterruptedException {
        var missing = product + " is not tested: " + String.join(" ", packages) + " from conda-forge";
        var installer =
                installer().orElseGet(() -> abort(missing + " cannot be had without micromamba, mamba or conda"));
        // What an interrupted installation has left.
        ShortProcess.require("rm", "-rf", prefix.toString());
        var line = new ArrayList<>(List.of(installer.toString(), "create", "--yes", "--quiet"));
        line.addAll(List.of("--prefix", prefix.toString(), "--override-channels", "--channel", "conda-forge"));
        line.addAll(packages);
        var installed = ShortProcess.run(line, Duration.ofMinutes(5));
        if (!installed.succeeded())
            throw new AssertionError(
                    missing + " could not be installed: " + installed.output().replaceAll("\\s+", " "));
        Files.createFile(prefix.resolve("complete"));
    }

    private static Optional<Path> installer() {
        var places = List.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1));
        return Stream.of("micromamba", "mamba", "conda")
                .flatMap(name -> places.stream().map(place -> Path.of(place, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
