// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The keys of the log-in, as lines of a file.
final class LoginKeysTest {
    @TempDir
    private Path directory;

    private ServerConfig config(String line) throws Exception {
        var file =
                Files.writeString(directory.resolve("node.conf"), "oidc-issuer = https://login.example.com\n" + line);
        return ServerConfig.of(Configuration.load(file, Map.of(), Map.of()), "c1");
    }

    private LoginSettings login(String line) throws Exception {
        return config(line).login().orElseThrow();
    }

    @Test
    void scopes_are_separated_by_commas_or_spaces_and_include_openid() throws Exception {
        assertThat(login("").scopes()).containsExactly("openid", "profile", "email");
        assertThat(login("oidc-scopes = groups openid, api://mq/read").scopes())
                .containsExactly("openid", "groups", "api://mq/read");
        assertThat(login("oidc-scopes = groups").scopes()).containsExactly("openid", "groups");
    }

    @Test
    void without_a_mapping_a_group_gives_the_role_of_its_name() throws Exception {
        assertThat(login("").roleMapping().roles(List.of("/a", "a", "b"))).containsExactly("a", "b");
    }

    @Test
    void mapped_groups_may_have_any_name_and_others_give_no_role() throws Exception {
        var mapping = login("oidc-role-mapping = Domain Admins -> a, b; org:team->c; cn=ops,dc=x -> d; /e/f -> e;"
                        + " org:team -> f; 运维 -> g;")
                .roleMapping();
        assertThat(mapping.roles(List.of("Domain Admins", "org:team", "cn=ops,dc=x", "/e/f", "运维")))
                .containsExactly("a", "b", "c", "f", "d", "e", "g");
        assertThat(mapping.roles(List.of("a", "domain admins", "org", "f"))).isEmpty();
    }

    @Test
    void an_empty_secret_file_is_no_secret() throws Exception {
        var file = Files.createFile(
                directory.resolve("secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        assertThat(login("oidc-client-secret-file = " + file).clientSecret()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://mq.example.com", "HTTP://mq:65535/", "https://[::1]:8443"})
    void the_public_url_is_a_scheme_a_host_and_a_port(String url) throws Exception {
        assertThat(config("http-public-url = " + url).listening().publicUrl()).contains(URI.create(url));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http-public-url = mq.example.com",
                "http-public-url = ftp://mq.example.com",
                "http-public-url = https://example.com/trijet",
                "http-public-url = https://ann@mq.example.com",
                "http-public-url = https://mq.example.com?a",
                "http-public-url = https://*.example.com",
                "http-public-url = https://mq.example.com:65536",
                "oidc-role-mapping = admins=operators",
                "oidc-role-mapping = a -> b, c -> d",
                "oidc-role-mapping = -> operators",
                "oidc-role-mapping = admins ->",
                "oidc-role-mapping = admins -> Role:operators",
                "oidc-role-mapping = operators -> Domain Admins",
                "oidc-scopes = [\"openid\", \"groups\"]",
                "oidc-client-id = \"\"",
            })
    void a_malformed_value_is_rejected_with_its_key(String line) {
        assertThatThrownBy(() -> config(line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(line.substring(0, line.indexOf(' ')));
    }

    @Test
    void only_nodes_with_the_same_cluster_secret_have_the_same_session_key() throws Exception {
        var file = Files.createFile(
                directory.resolve("secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        var line = "secret-file = " + Files.writeString(file, "the secret of one cluster");
        var key = login(line).key();
        assertThat(login(line).key()).isEqualTo(key);

        Files.writeString(file, "the secret of another cluster");
        assertThat(login(line).key()).isNotEqualTo(key);
    }
}
