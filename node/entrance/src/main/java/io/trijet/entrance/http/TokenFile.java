// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.http.AccessToken;
import io.trijet.runtime.NewFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file in the data directory with the access token of the control API. Only the node's user can read it, and any
/// caller that presents the token is trusted. Created once.
record TokenFile(Path path, AccessToken token) {
    /// The name of the token file. Must match the name that `ApiAccess` uses in the command-line tools.
    static final String NAME = "http-token";

    private static final Logger LOG = LoggerFactory.getLogger(TokenFile.class);
    private static final Pattern TOKEN = Pattern.compile("[0-9a-f]{64}");
    private static final int BYTES = 32;

    static Path of(Path data) {
        return data.toAbsolutePath().resolve(NAME);
    }

    /// Reads the token in a data directory, or creates one. If that fails, no caller can present a valid token, but
    /// the node still serves its clients.
    static TokenFile in(Path data) {
        var path = of(data);
        var drawn = new byte[BYTES];
        new SecureRandom().nextBytes(drawn);
        var text = HexFormat.of().formatHex(drawn);
        try {
            var found = Files.exists(path) ? Files.readString(path).strip() : "";
            if (TOKEN.matcher(found).matches()) return new TokenFile(path, new AccessToken(found));
            write(data, text);
        } catch (IOException e) {
            LOG.error(
                    "no access token, all changes over HTTP from other machines are rejected file={} reason=\"{}\"",
                    path,
                    e.toString());
        }
        return new TokenFile(path, new AccessToken(text));
    }

    /// Writes the token file atomically, accessible only to its owner.
    private static void write(Path data, String text) throws IOException {
        var owner = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        var fresh = of(data).resolveSibling(NAME + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, owner);
        NewFiles.in(data).assignOwner(fresh);
        Files.writeString(fresh, text + "\n");
        Files.move(fresh, of(data), StandardCopyOption.ATOMIC_MOVE);
    }
}
