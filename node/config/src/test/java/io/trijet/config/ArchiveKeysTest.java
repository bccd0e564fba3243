// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.runtime.archive.ArchiveSettings;
import io.trijet.runtime.archive.ArchiveSettings.Access;
import io.trijet.runtime.archive.ArchiveSettings.Addressing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchiveKeysTest {
    @TempDir
    private Path directory;

    private static Optional<ArchiveSettings> settings(String... namesAndValues) throws ConfigException {
        var map = new HashMap<String, String>();
        for (int i = 0; i < namesAndValues.length; i += 2) map.put(namesAndValues[i], namesAndValues[i + 1]);
        return ServerConfig.of(Configuration.of("node.conf", map, Map.of(), Map.of()), "c1")
                .archive();
    }

    @Test
    void no_archive_is_configured_unless_the_archive_key_is_set() throws Exception {
        assertThat(settings()).isEmpty();
        assertThat(settings("archive-region", "eu-central-1")).isEmpty();
        assertThat(settings("archive", "file:///mnt/audits"))
                .contains(new ArchiveSettings.Directory(Path.of("/mnt/audits")));
    }

    @Test
    void bucket_settings_have_a_prefix_and_a_key_whose_secret_is_never_printed() throws Exception {
        var secret = Files.createFile(
                directory.resolve("secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, "very-secret\n");
        var found = settings(
                "archive",
                "s3://audits/trijet/",
                "archive-access-key",
                "AKIA1",
                "archive-secret-file",
                secret.toString(),
                "archive-endpoint",
                "http://127.0.0.1:9000");
        var bucket = (ArchiveSettings.Bucket) found.orElseThrow();
        assertThat(bucket.name()).isEqualTo("audits");
        assertThat(bucket.prefix()).isEqualTo("trijet/");
        assertThat(bucket.endpoint()).hasToString("Optional[http://127.0.0.1:9000]");
        assertThat(bucket.access()).isEqualTo(new Access.Key("AKIA1", "very-secret"));
        assertThat(bucket.toString()).contains("AKIA1").doesNotContain("very-secret");
    }

    @Test
    void the_machine_identity_is_not_used_by_default() throws Exception {
        var bucket = (ArchiveSettings.Bucket) settings("archive", "s3://audits").orElseThrow();
        assertThat(bucket.access()).isEqualTo(new Access.Environment(false));
        assertThat(bucket.prefix()).isEmpty();
    }

    @Test
    void a_key_without_its_secret_is_rejected() {
        assertThatThrownBy(() -> settings("archive", "s3://audits", "archive-access-key", "AKIA1"))
                .hasMessageContaining("set both archive-access-key and archive-secret-file");
    }

    @Test
    void the_addressing_style_follows_the_endpoint_unless_it_is_set() throws Exception {
        var usual = (ArchiveSettings.Bucket) settings("archive", "s3://audits").orElseThrow();
        assertThat(usual.addressing()).isEqualTo(Addressing.AUTO);
        assertThat(usual.issuers()).isEmpty();
        assertThat(virtual("audits-1250000000", "https://s3.example.com").addressing())
                .isEqualTo(Addressing.VIRTUAL);
        assertThatThrownBy(() -> settings("archive-addressing", "dns"))
                .hasMessageContaining("expected auto, path or virtual");
    }

    private static ArchiveSettings.Bucket virtual(String bucket, String endpoint) throws ConfigException {
        return (ArchiveSettings.Bucket)
                settings("archive", "s3://" + bucket, "archive-endpoint", endpoint, "archive-addressing", "virtual")
                        .orElseThrow();
    }

    @Test
    void virtual_hosted_style_is_rejected_where_it_gives_no_host_name() {
        for (var bucket : List.of("Audits", "my_audits", "my.audits"))
            assertThatThrownBy(() -> virtual(bucket, "https://s3.example.com"))
                    .hasMessageContaining("'" + bucket + "' is not valid in a host name");
        for (var endpoint : List.of("http://127.0.0.1:9000", "http://[::1]:9000"))
            assertThatThrownBy(() -> virtual("audits", endpoint))
                    .hasMessageContaining("archive-endpoint needs a host name");
    }

    @Test
    void a_trust_file_that_is_unreadable_or_set_for_plain_http_is_rejected() throws Exception {
        var file =
                Files.writeString(directory.resolve("ca.pem"), "no certificate").toString();
        assertThatThrownBy(() -> settings("archive", "s3://audits", "archive-trust", file))
                .hasMessageContainingAll("archive-trust cannot be used", file);
        assertThatThrownBy(() -> settings("archive", "s3://audits", "archive-trust", file + ".absent"))
                .hasMessageContainingAll("archive-trust cannot be used", file + ".absent");
        assertThatThrownBy(() -> settings(
                        "archive", "s3://audits", "archive-trust", file, "archive-endpoint", "http://127.0.0.1:9000"))
                .hasMessageContaining("use https://");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "audits",
                "s3:audits",
                "s3://",
                "s3://user:secret@audits/x",
                "file://",
                "file:///",
                "file://host/x",
                "ftp://x"
            })
    void an_unsupported_archive_location_is_rejected_with_the_expected_form(String place) {
        assertThatThrownBy(() -> settings("archive", place)).hasMessageContaining("expected s3://BUCKET/PREFIX");
    }

    @Test
    void the_location_that_nodes_compare_has_no_final_slash() throws Exception {
        for (var written : List.of("s3://audits/trijet", "s3://audits/trijet/")) {
            var values = Configuration.of("node.conf", Map.of("archive", written), Map.of(), Map.of());
            assertThat(new ChangedConfiguration(values).archiveLocation()).isEqualTo("s3://audits/trijet");
        }
    }
}
