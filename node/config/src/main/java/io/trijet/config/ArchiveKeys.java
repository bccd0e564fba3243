// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.PemFile;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.text.BooleanWords;
import io.trijet.runtime.SecretFile;
import io.trijet.runtime.archive.ArchiveSettings;
import io.trijet.runtime.archive.ArchiveSettings.Access;
import io.trijet.runtime.archive.ArchiveSettings.Addressing;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keys for the archive, which stores the oldest messages of topics that are retained longer than the log.
final class ArchiveKeys {
    private static final String BUCKET = "[A-Za-z0-9._-]+";
    private static final String HOST_LABEL = "[a-z0-9][a-z0-9-]{1,61}[a-z0-9]";
    private static final String IP_ADDRESS = "[0-9.]+|\\[.*]";
    private static final String FORM = "expected s3://BUCKET/PREFIX or file:///DIRECTORY";

    static final Key<Optional<URI>> ARCHIVE = new Key<>(
            "archive",
            "",
            "tiered storage for topics retained longer than the log:"
                    + " s3://BUCKET/PREFIX or a shared file:///DIRECTORY",
            ArchiveKeys::place);
    static final Key<String> REGION = new Key<>("archive-region", "us-east-1", "region of the bucket", String::strip);
    static final Key<Optional<URI>> ENDPOINT = new Key<>(
            "archive-endpoint",
            "",
            "URL of S3-compatible storage (https://minio.example.com:9000)",
            ArchiveKeys::endpoint);
    static final Key<Addressing> ADDRESSING = new Key<>(
            "archive-addressing",
            "auto",
            "virtual (BUCKET.HOST; required by Alibaba OSS and Tencent COS),"
                    + " path (HOST/BUCKET) or auto (path if archive-endpoint is set, otherwise virtual)",
            text -> KeyValues.choice(Addressing.class, text));
    static final Key<Optional<Path>> TRUST = new Key<>(
                    "archive-trust", "", "PEM file with the storage's CAs; default: public CAs", KeyValues::path)
            .ofPath();
    static final Key<String> ACCESS_KEY = new Key<>(
            "archive-access-key",
            "",
            "access key id; default: from AWS environment variables or ~/.aws",
            String::strip);
    static final Key<Optional<Path>> SECRET_FILE = new Key<>(
                    "archive-secret-file", "", "file (mode 600) with the secret access key", KeyValues::path)
            .ofPath();
    static final Key<Boolean> MACHINE = new Key<>(
            "archive-machine-identity",
            "false",
            "without an access key, use the AWS role of the service account, container or instance",
            BooleanWords::parse);

    static final Key<Duration> GRACE = LimitKeys.of(Limit.ARCHIVE_GRACE);

    private ArchiveKeys() {}

    static List<Key<?>> all() {
        return List.of(ARCHIVE, REGION, ENDPOINT, ADDRESSING, TRUST, ACCESS_KEY, SECRET_FILE, MACHINE, GRACE);
    }

    /// Returns the archive settings; empty if no archive is configured.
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
                addressing(values, place.get().getAuthority()),
                issuers(values),
                access(values)));
    }

    /// Returns the addressing style. Rejects virtual-hosted style where it is impossible, because the client
    /// library would silently fall back to path style.
    private static Addressing addressing(Configuration values, String bucket) throws ConfigException {
        var addressing = values.get(ADDRESSING);
        if (addressing != Addressing.VIRTUAL) return addressing;
        if (!bucket.matches(HOST_LABEL))
            throw new ConfigException(ADDRESSING + " is virtual, but the bucket '" + bucket
                    + "' is not valid in a host name: use 3 to 63 lower-case letters, digits and hyphens");
        var host = values.get(ENDPOINT).map(URI::getHost).orElse("");
        if (host.matches(IP_ADDRESS))
            throw new ConfigException(
                    ADDRESSING + " is virtual, so " + ENDPOINT + " needs a host name, not the address " + host);
        return addressing;
    }

    private static List<X509Certificate> issuers(Configuration values) throws ConfigException {
        var file = values.get(TRUST);
        if (file.isEmpty()) return List.of();
        if (values.get(ENDPOINT).map(URI::getScheme).orElse("https").equals("http"))
            throw new ConfigException(TRUST + " is set, but " + ENDPOINT + " is not encrypted: use https://");
        try {
            return PemFile.read(file.get()).certificates();
        } catch (IOException e) {
            throw new ConfigException(TRUST + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static Access access(Configuration values) throws ConfigException {
        var id = values.get(ACCESS_KEY);
        var secret = values.get(SECRET_FILE);
        if (id.isEmpty() != secret.isEmpty())
            throw new ConfigException("set both " + ACCESS_KEY + " and " + SECRET_FILE + ", or neither");
        if (secret.isEmpty()) return new Access.Environment(values.get(MACHINE));
        try {
            return new Access.Key(
                    id, SecretFile.read(SECRET_FILE.name(), secret.get()).strip());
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
