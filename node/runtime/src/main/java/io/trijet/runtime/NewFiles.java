// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/// The owner and permissions of files created in a directory. The files contain messages, so only the directory's owner
/// and its group may read them.
///
/// Files that root creates are given to the directory's owner, because a data directory that root formats belongs to
/// the service, which runs as another user.
public final class NewFiles {
    /// The permissions of a new file.
    static final FileAttribute<Set<PosixFilePermission>> FILE_PERMISSIONS =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

    private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_PERMISSIONS =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));
    private static final Set<PosixFilePermission> OTHERS = Set.of(
            PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE, PosixFilePermission.OTHERS_EXECUTE);

    private static final Integer ROOT = 0;

    /// A file's user and group as numeric ids, because a user need not have a name.
    private record Owner(Object user, Object group) {
        static Owner of(Path file) throws IOException {
            return new Owner(Files.getAttribute(file, "unix:uid"), Files.getAttribute(file, "unix:gid"));
        }
    }

    /// The owner to assign to new files; empty if their ownership needs no change.
    private final Optional<Owner> newOwner;

    private NewFiles(Optional<Owner> newOwner) {
        this.newOwner = newOwner;
    }

    /// Returns the ownership policy for files created in an existing directory.
    public static NewFiles in(Path directory) throws IOException {
        if (!"root".equals(System.getProperty("user.name"))) return new NewFiles(Optional.empty());
        return new NewFiles(
                Optional.of(Owner.of(directory)).filter(owner -> !owner.user().equals(ROOT)));
    }

    /// Assigns a file to the directory's owner if necessary. Must be called for every new file.
    public void assignOwner(Path file) throws IOException {
        if (newOwner.isEmpty()) return;
        Files.setAttribute(file, "unix:gid", newOwner.get().group());
        Files.setAttribute(file, "unix:uid", newOwner.get().user());
    }

    /// Creates a directory and any missing parents.
    static void createDirectories(Path directory) throws IOException {
        var parent = directory.getParent();
        if (parent == null || Files.isDirectory(directory)) return;
        createDirectories(parent);
        Files.createDirectory(directory, DIRECTORY_PERMISSIONS);
        in(parent).assignOwner(directory);
    }

    /// Removes other users' permissions from an existing directory. Does nothing if another user owns it.
    static void restrictAccess(Path directory) throws IOException {
        var permissions = EnumSet.noneOf(PosixFilePermission.class);
        permissions.addAll(Files.getPosixFilePermissions(directory));
        if (!permissions.removeAll(OTHERS)) return;
        try {
            Files.setPosixFilePermissions(directory, permissions);
        } catch (FileSystemException _) {
            // Only the directory's owner may change its permissions.
        }
    }
}
