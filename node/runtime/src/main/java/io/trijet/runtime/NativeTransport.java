// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Selects a directory from which Netty and zstd can load their native libraries. They write them to the temporary
/// directory, but hardened machines mount that without execute permission; then the data directory is used.
public final class NativeTransport {
    private static final Logger LOG = LoggerFactory.getLogger(NativeTransport.class);
    /// The system property for the directory into which Netty extracts native libraries. Netty reads it when it
    /// loads the first one.
    private static final String DIRECTORY = "io.netty.native.workdir";

    private static final String ZSTD_DIRECTORY = "ZstdTempFolder";

    private NativeTransport() {}

    /// Selects the directory, and logs a warning if the native library is unavailable. Must be called before any
    /// Netty class is used.
    public static void prepare(Path data) {
        var temporary = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
        directory(temporary, data).ifPresent(found -> {
            System.getProperties().putIfAbsent(DIRECTORY, found.toString());
            System.getProperties().putIfAbsent(ZSTD_DIRECTORY, found.toString());
        });
        if (!Epoll.isAvailable())
            LOG.warn(
                    "epoll is unavailable, using nio reason=\"{}\" temporaryDirectory={}",
                    rootOf(Epoll.unavailabilityCause()),
                    temporary);
    }

    /// Returns the data directory if it permits execution and the temporary directory does not; otherwise empty.
    static Optional<Path> directory(Path temporary, Path data) {
        if (mayExecute(temporary) || !mayExecute(data)) return Optional.empty();
        return Optional.of(data.toAbsolutePath());
    }

    /// Tests whether a file in the directory can be executed. On a `noexec` mount the kernel denies execution
    /// regardless of the file's permissions.
    private static boolean mayExecute(Path directory) {
        try {
            var executable = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
            var file = Files.createTempFile(directory, "trijet", ".so", executable);
            boolean mayExecute = Files.isExecutable(file);
            Files.delete(file);
            return mayExecute;
        } catch (IOException e) {
            return false;
        }
    }

    private static String rootOf(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        return cause.toString();
    }
}
