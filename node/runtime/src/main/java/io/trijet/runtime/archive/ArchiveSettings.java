// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/// Where the archive is, and who may use it.
public sealed interface ArchiveSettings {
    /// A directory that all nodes have.
    record Directory(Path path) implements ArchiveSettings {}

    /// A bucket, and what the names of all objects in it begin with. `endpoint` is empty for that of AWS.
    record Bucket(String name, String prefix, String region, Optional<URI> endpoint, Access access)
            implements ArchiveSettings {}

    /// Who asks the storage. `toString` has no secret.
    sealed interface Access {
        /// With a key of one's own.
        record Key(String id, String secret) implements Access {
            @Override
            public String toString() {
                return "key " + id;
            }
        }

        /// As the environment says, or the user's files. `ofMachine`: or the service that gives virtual machines and
        /// containers their identity, which is asked over the network.
        record Environment(boolean ofMachine) implements Access {}
    }
}
