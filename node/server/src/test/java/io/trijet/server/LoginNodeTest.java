// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.login.SpringProvider;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.runtime.FreePort;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A browser that logs in to a node's console at a provider as companies have one.
final class LoginNodeTest {
    @TempDir
    private Path directory;

    private final Map<String, String> flags = new LinkedHashMap<>();
    private final HttpClient browser = HttpClient.newBuilder()
            .cookieHandler(new CookieManager())
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    private URI uri(String path) {
        return URI.create("http://" + flags.get("http-listen") + path);
    }

    private HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(uri(path));
        if (headers.length > 0) request.headers(headers);
        return browser.send(request.build(), BodyHandlers.ofString());
    }

    /// Whoever has this role may look, and change nothing.
    private void permit(String role) throws Exception {
        var entry = AclInfo.entry("Cluster:*", List.of("Get"), List.of(), "Allow");
        var acl = new AclInfo(new Acl("Role:" + role, List.of(entry), List.of()));
        var node = Address.parse(Objects.requireNonNull(flags.get("broker-listen")));
        try (var client = RemotingClient.connect(node, Duration.ofSeconds(10), CallerIdentity.ANONYMOUS)) {
            var answer = client.call(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", "Role:" + role), acl.encode());
            assertThat(answer.remark()).isNull();
        }
    }

    /// What a person does on the provider's page, which the browser shows.
    private HttpResponse<String> logIn(HttpResponse<String> page) throws IOException, InterruptedException {
        var hidden = Pattern.compile("name=\"_csrf\" type=\"hidden\" value=\"([^\"]+)\"")
                .matcher(page.body());
        assertThat(hidden.find()).as(page.body()).isTrue();
        var form = HttpRequest.newBuilder(page.uri())
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("username=ann&password=secret&_csrf="
                        + URLEncoder.encode(hidden.group(1), StandardCharsets.UTF_8)));
        return browser.send(form.build(), BodyHandlers.ofString());
    }

    @Test
    void a_person_gets_the_permissions_of_the_roles_that_the_provider_names() throws Exception {
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"})
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var provider = new SpringProvider(
                directory, FreePort.next(), uri("/login/callback").toString());
        try (provider) {
            flags.put("data", directory.resolve("data").toString());
            flags.put("segment-size", "64MiB");
            flags.put("oidc-issuer", provider.issuer());
            var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
            assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                    .isZero();
            var values = Configuration.load(null, Map.of(), flags);
            var data = DataDirectoryCheck.of(values);
            try (var disk = data.disk();
                    var node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, _ -> {})) {
                node.serve();
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> get("/health/ready").statusCode() == 200);
                permit("operators");
                assertThat(get("/v1/access").statusCode()).isEqualTo(401);

                var console = logIn(get("/login?view=%23/topics", "Accept", "text/html"));
                assertThat(console.statusCode()).as(console.body()).isEqualTo(200);
                assertThat(console.uri().toString()).endsWith("/console#/topics");
                assertThat(get("/v1/access").statusCode()).isEqualTo(200);
                var change = get("/v1/access?action=update");
                assertThat(change.statusCode()).isEqualTo(403);
                assertThat(change.body()).contains("person:ann has no permission");

                assertThat(get("/login/callback?code=x&state=y").statusCode()).isEqualTo(401);
                assertThat(get("/v1/access", "Authorization", "Bearer x").statusCode())
                        .isEqualTo(401);
            }
        }
    }
}
