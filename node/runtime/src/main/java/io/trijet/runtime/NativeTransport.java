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

/// Selects a directory from which Netty can load its native library. Netty writes the library to the temporary
/// directory, but hardened machines mount that without execute permission; then the data directory is used.
public final class NativeTransport {
    private static final Logger LOG = LoggerFactory.getLogger(NativeTransport.class);
    /// Read by Netty when its first native library is loaded.
    private static final String DIRECTORY = "io.netty.native.workdir";

    private NativeTransport() {}

    /// Must be called before any Netty class is used. Logs the reason if the node has to do without the
    /// library.
    public static void prepare(Path data) {
        var temporary = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
        if (System.getProperty(DIRECTORY) == null)
            directory(temporary, data).ifPresent(found -> System.setProperty(DIRECTORY, found.toString()));
        if (!Epoll.isAvailable())
            LOG.warn(
                    "epoll is unavailable, using nio reason=\"{}\" temporaryDirectory={}",
                    rootOf(Epoll.unavailabilityCause()),
                    temporary);
    }

    /// The first usable directory; empty if that is the temporary directory, or if there is none.
    static Optional<Path> directory(Path temporary, Path data) {
        if (mayExecute(temporary) || !mayExecute(data)) return Optional.empty();
        return Optional.of(data.toAbsolutePath());
    }

    /// On a file system mounted with `noexec` the kernel denies execution, whatever the file's permissions.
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
