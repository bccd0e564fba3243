// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// The location of the archive and the credentials for it.
public sealed interface ArchiveSettings {
    /// A directory that all nodes have.
    record Directory(Path path) implements ArchiveSettings {}

    /// A bucket, and what the names of all objects in it begin with. `endpoint` is empty for that of AWS. `issuers`
    /// are trusted instead of the public ones, unless there are none.
    record Bucket(
            String name,
            String prefix,
            String region,
            Optional<URI> endpoint,
            Addressing addressing,
            List<X509Certificate> issuers,
            Access access)
            implements ArchiveSettings {
        boolean isPathStyle() {
            return switch (addressing) {
                case AUTO -> endpoint.isPresent();
                case PATH -> true;
                case VIRTUAL -> false;
            };
        }
    }

    /// Where a request has the name of the bucket.
    enum Addressing {
        /// Virtual-hosted style with AWS, path style with any other endpoint.
        AUTO,
        /// `https://HOST/BUCKET/OBJECT`
        PATH,
        /// `https://BUCKET.HOST/OBJECT`
        VIRTUAL
    }

    /// Who asks the storage. `toString` has no secret.
    sealed interface Access {
        /// With a key of one's own.
        record Key(String id, String secret) implements Access {
            @Override
            public String toString() {
                return "key " + id;
            }
        }

        /// As the environment says, or the user's files. `ofMachine`: or the service that gives a service account,
        /// container or virtual machine its role, which is asked over the network.
        record Environment(boolean ofMachine) implements Access {}
    }
}
