// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.access.Credentials;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.NoResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// A file with a user's name and secret, which only its owner may read.
///
/// It is written to a temporary file in the same directory before the request is sent, so that a full disk cannot lose
/// the secret. It is renamed once the cluster has the secret; until then any existing file is unchanged.
record CredentialsFile(Path place, Path fresh) {
    /// The request that stores the new secret in the cluster.
    @FunctionalInterface
    interface Change {
        void apply() throws Failure, InterruptedException;
    }

    /// Reads a user's name and secret from a file given on the command line.
    static Credentials read(Path file) throws Failure {
        try {
            return Credentials.parse(Files.readString(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new Failure(
                    ExitCode.USAGE,
                    file + " cannot be used: " + e.getMessage(),
                    "it must have the lines 'accessKey: name' and 'secretKey: secret'",
                    e);
        }
    }

    static CredentialsFile write(Path place, Credentials user) throws Failure {
        var fresh = place.resolveSibling(place.getFileName() + ".new");
        try {
            Files.deleteIfExists(fresh);
            Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(fresh, user.toLines());
            return new CredentialsFile(place, fresh);
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.USAGE,
                    fresh + " cannot be written, so nothing was changed: " + e,
                    "choose another file",
                    e);
        }
    }

    /// Stores the secret in the cluster by running `change`, then renames the temporary credentials file to its
    /// final path. On failure, deletes the temporary file, unless the cluster may have stored the secret.
    void keepAfter(Change change) throws Failure, InterruptedException {
        try {
            change.apply();
        } catch (Failure e) {
            boolean mayBeMade = e.code() == ExitCode.TRY_AGAIN || (e instanceof NoResponse lost && lost.wasSent());
            if (mayBeMade) throw e.withHint("if the change was made, the secret is in " + fresh);
            delete();
            throw e;
        }
        try {
            Files.move(fresh, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.INTERNAL, "the change was made, and the secret is in " + fresh, "rename it: " + e, e);
        }
    }

    private void delete() throws Failure {
        try {
            Files.deleteIfExists(fresh);
        } catch (IOException e) {
            throw new Failure(
                    ExitCode.INTERNAL, fresh + " contains a secret that is not in effect", "delete it: " + e, e);
        }
    }
}
