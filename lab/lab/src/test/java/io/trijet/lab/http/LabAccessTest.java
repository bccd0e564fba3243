// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.http.AccessRule;
import io.trijet.http.RequestSource;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.Credentials;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LabAccessTest {
    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    private Path directory;

    private static String basic(String password) {
        return "Basic " + Base64.getEncoder().encodeToString(("me:" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static int status(
            ListenAddress entrance, String address, String path, RequestSource source, String authorization)
            throws UnknownHostException {
        boolean isLocal = InetAddress.ofLiteral(address).isLoopbackAddress();
        var call = new LabAccess.Call(isLocal, source, path, false, authorization);
        return new LabAccess(entrance, TestServer.NOBODY)
                .rejection(call)
                .map(AccessRule.Rejection::status)
                .orElse(0);
    }

    @Test
    void a_request_through_a_proxy_is_not_local_even_on_loopback() throws Exception {
        var proxied = new RequestSource("localhost:8070", "", "", false, false, true);
        assertThat(status(ListenAddress.LOCAL, "127.0.0.1", "/v1/cluster", proxied, ""))
                .isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, lab.example:8070, '', '', Bearer 0123456789abcdef, 0",
        "127.0.0.1, localhost:8070, '', '', Bearer 0123456789abcdef, 0",
        "10.0.0.7, lab.example:8070, http://lab.example:8070, same-origin, Bearer 0123456789abcdef, 0",
        "10.0.0.7, Lab.Example:8070, http://lab.example:8070, same-origin, Bearer 0123456789abcdef, 0",
        "10.0.0.7, lab.example, https://lab.example, '', Bearer 0123456789abcdef, 0",
        "127.0.0.1, localhost:8070, '', '', '', 401",
        "10.0.0.7, lab.example:8070, '', '', Bearer 0123456789abcdeF, 401",
        "10.0.0.7, lab.example:8070, '', '', Basic x, 401",
        "10.0.0.7, lab.example:8070, '', '', 0123456789abcdef, 401",
        "10.0.0.7, lab.example:8070, http://evil.example, '', Bearer 0123456789abcdef, 403",
        "10.0.0.7, lab.example:8070, null, '', Bearer 0123456789abcdef, 403",
        "10.0.0.7, lab.example:8070, '', cross-site, Bearer 0123456789abcdef, 403",
    })
    void with_a_token_everybody_needs_it_and_no_foreign_page_can_use_it(
            String address, String host, String origin, String site, String authorization, int status)
            throws Exception {
        var gate = new ListenAddress("0.0.0.0", Optional.of(TOKEN));
        var source = new RequestSource(host, origin, site, false);
        assertThat(status(gate, address, "/v1/state", source, authorization)).isEqualTo(status);
    }

    /// At an address of the network, browsers tell nothing of links and images on other sites, and send the login
    /// along.
    @ParameterizedTest
    @CsvSource({"true, true, 403", "true, false, 0", "false, true, 0"})
    void a_state_changing_link_is_rejected_if_its_source_page_is_unknown(
            boolean isChange, boolean isPageUnknown, int status) {
        var gate = new ListenAddress("10.0.0.5", Optional.of(TOKEN));
        var source = new RequestSource("10.0.0.5:8070", "", "", false, isPageUnknown, false);
        var call = new LabAccess.Call(false, source, "/challenge/level14/stopMaster", isChange, basic(TOKEN));
        assertThat(new LabAccess(gate, TestServer.NOBODY)
                        .rejection(call)
                        .map(AccessRule.Rejection::status)
                        .orElse(0))
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, localhost:8070, '', '', 0",
        "127.0.0.1, LocalHost:8070, '', '', 0",
        "::1, [::1]:8070, '', none, 0",
        "127.0.0.1, localhost:8070, http://localhost:8070, same-origin, 0",
        "127.0.0.1, evil.example:8070, '', '', 403",
        "127.0.0.1, localhost:9000, '', '', 0",
        "127.0.0.1, '', '', '', 403",
        "127.0.0.1, localhost:8070, http://evil.example, '', 403",
        "127.0.0.1, localhost:8070, https://localhost:8070, '', 0",
        "127.0.0.1, localhost:8070, null, '', 403",
        "127.0.0.1, localhost:8070, '', cross-site, 403",
        "127.0.0.1, localhost:8070, '', same-site, 403",
    })
    void without_a_token_only_local_programs_and_pages_are_allowed(
            String address, String host, String origin, String site, int status) throws Exception {
        var source = new RequestSource(host, origin, site, false);
        assertThat(status(ListenAddress.LOCAL, address, "/v1/state", source, ""))
                .isEqualTo(status);
    }

    /// `reader` may look, `writer` may do everything, `nobody` is unknown.
    @ParameterizedTest
    @CsvSource({
        "true, false, '', 0",
        "true, true, '', 0",
        "false, false, '', 401",
        "false, false, reader, 0",
        "false, true, reader, 403",
        "false, true, writer, 0",
        "false, false, nobody, 401",
        "false, true, nobody, 403",
    })
    void remote_users_are_authorized_separately_for_reads_and_changes(
            boolean isLocal, boolean isChange, String user, int status) {
        LabAccess.Users users = (given, action) -> {
            boolean isAllowed =
                    given.user().equals("writer") || (given.user().equals("reader") && action == Action.GET);
            return isAllowed ? Optional.empty() : Optional.of("no");
        };
        var source = new RequestSource("10.0.0.1:8070", "", "", false);
        var authorization = user.isEmpty() ? "" : new Credentials(user, "secret").basic();
        var call = new LabAccess.Call(isLocal, source, "/v1/state", isChange, authorization);
        var access = new LabAccess(new ListenAddress("0.0.0.0", Optional.empty()), users);
        assertThat(access.rejection(call).map(AccessRule.Rejection::status).orElse(0))
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "/, true, 0",
        "/assets/index.js, true, 0",
        "/, false, 403",
        "/v1/state, true, 403",
        "/challenge/level14/stopMaster, true, 403",
    })
    void a_link_of_another_site_opens_the_dashboard_and_nothing_else(String path, boolean isNavigation, int status)
            throws Exception {
        var source = new RequestSource("localhost:8070", "", "cross-site", isNavigation);
        assertThat(status(ListenAddress.LOCAL, "127.0.0.1", path, source, "")).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, http://localhost:8070",
        "0.0.0.0, http://localhost:8070",
        "::, http://localhost:8070",
        "::1, http://[::1]:8070",
        "127.0.0.2, http://127.0.0.2:8070",
        "10.1.2.3, http://10.1.2.3:8070",
    })
    void the_advertised_url_passes_the_host_check(String listen, String url) throws Exception {
        var entrance = new ListenAddress(listen, Optional.empty());
        assertThat(entrance.url(8070)).isEqualTo(url);
        var source = new RequestSource(url.substring("http://".length()), "", "", false);
        assertThat(status(entrance, "127.0.0.1", "/", source, "")).isZero();
    }

    @Test
    void an_address_that_is_not_this_machines_is_an_error() {
        var entrance = new ListenAddress("192.0.2.1", Optional.of(TOKEN));
        assertThatThrownBy(() -> LabServer.start(entrance, TestServer.NOBODY, TestServer.freePort()))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("cannot listen on 192.0.2.1");
    }

    @Test
    void other_addresses_than_loopback_need_a_token() throws Exception {
        assertThatThrownBy(() -> ListenAddress.of("0.0.0.0", Optional.empty(), false))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("0.0.0.0")
                .hasMessageContaining("requires authentication");
        assertThat(ListenAddress.of("0.0.0.0", Optional.empty(), true).token()).isEmpty();
        assertThat(ListenAddress.of("127.0.0.1", Optional.empty(), false)).isEqualTo(ListenAddress.LOCAL);
        var file = Files.writeString(directory.resolve("token"), TOKEN + "\n");
        assertThat(ListenAddress.of("0.0.0.0", Optional.of(file), false).token())
                .contains(TOKEN);
    }

    @Test
    void a_token_that_is_one_character_too_short_is_rejected() throws Exception {
        var file = Files.writeString(directory.resolve("token"), TOKEN.substring(1));
        assertThatThrownBy(() -> ListenAddress.of("0.0.0.0", Optional.of(file), false))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("15 characters");
        assertThatThrownBy(() -> ListenAddress.of("0.0.0.0", Optional.of(directory.resolve("none")), false))
                .isInstanceOf(ClusterException.class);
    }

    @Test
    void a_browser_is_asked_for_the_token_and_gets_in_with_it_as_its_password() throws Exception {
        int port = TestServer.freePort();
        var entrance = new ListenAddress("127.0.0.1", Optional.of(TOKEN));
        try (var server = LabServer.start(
                        entrance,
                        TestServer.NOBODY,
                        port,
                        routing -> routing.post("/v1/x", _ -> Map.of("done", true)));
                var client = HttpClient.newHttpClient()) {
            assertThat(server).isNotNull();
            var request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/v1/x"))
                    .POST(HttpRequest.BodyPublishers.noBody());
            var rejected = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(rejected.statusCode()).isEqualTo(401);
            assertThat(rejected.headers().firstValue("WWW-Authenticate").orElse(""))
                    .startsWith("Basic");
            var right = request.header("Authorization", basic(TOKEN)).build();
            assertThat(client.send(right, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualTo("{\"done\":true}\n");
        }
    }
}
