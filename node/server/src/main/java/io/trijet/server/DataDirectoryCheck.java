// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.config.ConfigException;
import io.trijet.config.Configuration;
import io.trijet.config.DiskKeys;
import io.trijet.config.Keys;
import io.trijet.runtime.FileDisk;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.DataDirectory.Identity;
import java.io.IOException;
import java.nio.file.Files;

/// Checks that a data directory is formatted. A missing or empty one is never created at start: it may be a
/// disk that was not mounted, and an empty log in its place would be a silent loss of data.
record DataDirectoryCheck(FileDisk disk, Identity identity) {
    static DataDirectoryCheck of(Configuration values) throws ConfigException, IOException {
        var path = values.get(Keys.DATA);
        if (!Files.isDirectory(path)) {
            throw new ConfigException("data directory " + path + " (" + values.source(Keys.DATA)
                    + ") does not exist: is its disk mounted? Run 'trijet format' only for a new node");
        }
        var disk = FileDisk.at(path, values.get(DiskKeys.RESERVE));
        var identity = DataDirectory.identity(disk);
        if (identity.isEmpty()) {
            throw new ConfigException("data directory " + path + " (" + values.source(Keys.DATA)
                    + ") is not formatted: is its disk mounted? Run 'trijet format' only for a new node");
        }
        return new DataDirectoryCheck(disk, identity.get());
    }
}
