// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.text.Units;
import io.trijet.runtime.OwnersFile;
import io.trijet.runtime.archive.ArchiveSettings;
import io.trijet.runtime.archive.ArchiveSettings.Access;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keys for the archive to which the oldest messages of topics go that are kept longer than the log.
final class ArchiveKeys {
    private static final String BUCKET = "[A-Za-z0-9._-]+";
    private static final String FORM = "expected s3://BUCKET/PREFIX or file:///DIRECTORY";

    static final Key<Optional<URI>> ARCHIVE = new Key<>(
            "archive",
            "",
            "where the oldest messages go of topics that are kept longer than the log: s3://BUCKET/PREFIX, or"
                    + " file:///DIRECTORY that all nodes share; empty: nowhere",
            ArchiveKeys::place);
    static final Key<String> REGION =
            new Key<>("archive-region", "us-east-1", "region of the archive's bucket", String::strip);
    static final Key<Optional<URI>> ENDPOINT = new Key<>(
            "archive-endpoint",
            "",
            "storage other than Amazon's that speaks S3, as https://minio.example.com:9000",
            ArchiveKeys::endpoint);
    static final Key<String> ACCESS_KEY = new Key<>(
            "archive-access-key",
            "",
            "id of the access key for the bucket; empty: as the AWS variables of the environment or the user's"
                    + " ~/.aws say",
            String::strip);
    static final Key<Optional<Path>> SECRET_FILE = new Key<>(
                    "archive-secret-file", "", "file of mode 600 with the secret of this access key", Keys::path)
            .ofPath();
    static final Key<Boolean> MACHINE = new Key<>(
            "archive-machine-identity",
            "false",
            "without an access key, also ask AWS's address for the identity of this machine or container",
            Keys::truth);

    static final Key<Duration> GRACE = new Key<>(
                    "archive-grace",
                    "7d",
                    "how long an object stays in the archive after retention has dropped its messages, so that older backups can still be restored",
                    Units::duration)
            .live();

    private ArchiveKeys() {}

    static List<Key<?>> all() {
        return List.of(ARCHIVE, REGION, ENDPOINT, ACCESS_KEY, SECRET_FILE, MACHINE, GRACE);
    }

    /// Empty if there is no archive.
    static Optional<ArchiveSettings> settings(Configuration values) throws ConfigException {
        var place = values.get(ARCHIVE);
        if (place.isEmpty()) return Optional.empty();
        if (place.get().getScheme().equals("file"))
            return Optional.of(new ArchiveSettings.Directory(Path.of(place.get())));
        var path = place.get().getPath().replaceAll("^/+|/+$", "");
        return Optional.of(new ArchiveSettings.Bucket(
                place.get().getAuthority(),
                path.isEmpty() ? "" : path + "/",
                values.get(REGION),
                values.get(ENDPOINT),
                access(values)));
    }

    private static Access access(Configuration values) throws ConfigException {
        var id = values.get(ACCESS_KEY);
        var secret = values.get(SECRET_FILE);
        if (id.isEmpty() != secret.isEmpty())
            throw new ConfigException("set both " + ACCESS_KEY + " and " + SECRET_FILE + ", or none of them");
        if (secret.isEmpty()) return new Access.Environment(values.get(MACHINE));
        try {
            return new Access.Key(
                    id, OwnersFile.read(SECRET_FILE.name(), secret.get()).strip());
        } catch (IOException e) {
            throw new ConfigException("the archive cannot be used: " + e.getMessage(), e);
        }
    }

    private static Optional<URI> place(String text) {
        if (text.isBlank()) return Optional.empty();
        var place = uri(text, FORM);
        var bucket = place.getAuthority();
        boolean isBucket = "s3".equals(place.getScheme()) && bucket != null && bucket.matches(BUCKET);
        boolean isDirectory = "file".equals(place.getScheme())
                && bucket == null
                && place.getPath() != null
                && place.getPath().length() > 1;
        if (!isBucket && !isDirectory) throw new IllegalArgumentException(FORM);
        return Optional.of(place);
    }

    private static Optional<URI> endpoint(String text) {
        if (text.isBlank()) return Optional.empty();
        var form = "expected http://HOST:PORT or https://HOST:PORT";
        var endpoint = uri(text, form);
        boolean isHttp = "http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme());
        if (!isHttp || endpoint.getHost() == null || endpoint.getUserInfo() != null)
            throw new IllegalArgumentException(form);
        return Optional.of(endpoint);
    }

    private static URI uri(String text, String form) {
        try {
            return URI.create(text.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(form, e);
        }
    }
}
