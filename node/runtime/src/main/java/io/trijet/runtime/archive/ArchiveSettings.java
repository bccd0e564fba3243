// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// The location of the archive and the credentials for it.
public sealed interface ArchiveSettings {
    /// A directory that all nodes share.
    record Directory(Path path) implements ArchiveSettings {}

    /// A bucket and the key prefix of all archived objects. `endpoint` is empty for AWS. `issuers` lists the CAs to
    /// trust; if it is empty, the public CAs are used.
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

    /// The place of the bucket name in a request's URL.
    enum Addressing {
        /// Virtual-hosted style with AWS, path style with any other endpoint.
        AUTO,
        /// Path style: `https://HOST/BUCKET/OBJECT`.
        PATH,
        /// Virtual-hosted style: `https://BUCKET.HOST/OBJECT`.
        VIRTUAL
    }

    /// The source of the credentials for the storage. `toString` never includes a secret.
    sealed interface Access {
        /// An explicitly configured access key.
        record Key(String id, String secret) implements Access {
            @Override
            public String toString() {
                return "key " + id;
            }
        }

        /// Credentials from environment variables or the user's AWS files. If `ofMachine` is true, they may
        /// also come from the role of the service account, container or virtual machine, which is fetched over
        /// the network.
        record Environment(boolean ofMachine) implements Access {}
    }
}
