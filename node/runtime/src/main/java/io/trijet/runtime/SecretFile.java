// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Reads files with secrets, which only their owner may read and write.
public final class SecretFile {
    private static final Set<PosixFilePermission> FOR_OTHERS = Set.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);

    private SecretFile() {}

    /// Reads a file that other users cannot access. `what` names it in the error.
    public static String read(String what, Path file) throws IOException {
        if (!Files.exists(file)) throw new IOException(what + " " + file + " does not exist");
        if (!Files.isReadable(file))
            throw new IOException(what + " " + file + " cannot be read by user " + System.getProperty("user.name")
                    + ": make that user its owner");
        var open = openFor(Files.getPosixFilePermissions(file), () -> ownersOnly(file));
        if (open.isPresent())
            throw new IOException(what + " " + file + " is accessible to other users (" + open.get()
                    + "): run chmod 600 on it and, if it was exposed, create a new secret");
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /// Returns a permission that lets other users read or write the file, if there is one. Returns empty on file
    /// systems that do not store permissions, such as Windows drives under WSL. To detect those, `ownersOnly`
    /// supplies the reported permissions of a test file created with mode 600.
    static Optional<PosixFilePermission> openFor(
            Set<PosixFilePermission> permissions, Supplier<Set<PosixFilePermission>> ownersOnly) {
        return permissions.stream()
                .filter(FOR_OTHERS::contains)
                .findFirst()
                .filter(_ -> ownersOnly.get().stream().noneMatch(FOR_OTHERS::contains));
    }

    /// Creates a temporary file with mode 600 next to the given file, and returns its reported permissions. Returns
    /// an empty set if that fails, in which case the file system's permissions are trusted.
    private static Set<PosixFilePermission> ownersOnly(Path beside) {
        var owner = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try {
            var file = Files.createTempFile(beside.toAbsolutePath().getParent(), "modes", "", owner);
            var permissions = Files.getPosixFilePermissions(file);
            Files.delete(file);
            return permissions;
        } catch (IOException e) {
            return Set.of();
        }
    }
}
