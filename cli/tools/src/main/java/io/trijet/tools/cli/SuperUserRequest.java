// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.access.SuperUserFile;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;

/// The file in a node's data directory through which anyone with write access to it can give the cluster a super user.
record SuperUserRequest(Path data) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// Writes the request file and waits for the node to process it. Returns true once the super user exists, or
    /// false on timeout, in which case the node processes the file when it next runs.
    boolean submit(Credentials user) throws Failure, InterruptedException {
        var file = data.resolve(SuperUserFile.NAME);
        try {
            if (read(file).orElse(null) instanceof SuperUserFile.Taken)
                throw new Failure(ExitCode.TRY_AGAIN, "the node is busy with another such request", "wait a moment");
            write(file, new SuperUserFile.Requested(user).text());
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (System.nanoTime() < end) {
                var content = read(file);
                if (content.isEmpty()) return true;
                if (content.get() instanceof SuperUserFile.Rejected(var why)) {
                    Files.delete(file);
                    throw new Failure(
                            ExitCode.REJECTED,
                            "the cluster rejected the request: " + why,
                            "see the node's log for details");
                }
                Thread.sleep(PAUSE);
            }
            return false;
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.REJECTED,
                    "the data directory " + data + " cannot be used: " + e,
                    "run this on a node's machine, as the node's user or as root",
                    e);
        }
    }

    /// Returns the content, or empty if the file does not exist. The node deletes it to report success.
    private static Optional<SuperUserFile> read(Path file) throws IOException {
        try {
            return Optional.of(SuperUserFile.parse(Files.readString(file)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /// Writes the file atomically. When run as root, transfers it to the data directory's owner, because the node
    /// must read and delete it.
    private void write(Path file, String text) throws IOException {
        var fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(fresh, text);
        var owner = Files.getOwner(data);
        if (!Files.getOwner(fresh).equals(owner)) Files.setOwner(fresh, owner);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
