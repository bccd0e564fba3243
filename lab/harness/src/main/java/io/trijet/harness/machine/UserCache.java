// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import java.nio.file.Path;
import java.util.Optional;

/// The user's cache directory: `XDG_CACHE_HOME`, or `~/.cache`.
public final class UserCache {
    private UserCache() {}

    /// Returns Trijet's subdirectory of the user's cache.
    public static Path directory() {
        return Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
                .filter(value -> value.startsWith("/"))
                .map(Path::of)
                .orElseGet(() -> Path.of(System.getProperty("user.home"), ".cache"))
                .resolve("trijet");
    }
}
