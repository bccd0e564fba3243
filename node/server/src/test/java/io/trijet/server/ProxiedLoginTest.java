// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.entrance.login.TestProvider;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.AclInfo;
import io.trijet.runtime.FreePort;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Log-in, log-out and bearer tokens at a node with `http-public-url`. Requests are written as a proxy forwards them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProxiedLoginTest {
    private static final String PUBLIC = "https://mq.example.com";
    /// From a proxy that keeps `Host` and adds nothing.
    private static final String KEPT = "Host: mq.example.com";
    /// From one that replaces `Host`. What its other headers say is not believed.
    private static final String REPLACED =
            "Host: 127.0.0.1\r\nX-Forwarded-Host: evil.example\r\nX-Forwarded-Proto: http";

    private static final String JSON = "Content-Type: application/json";

    private final int port = FreePort.next();
    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> logLines = new CopyOnWriteArrayList<>();
    private TestProvider provider;

    /// A whole response.
    private record Reply(String text) {
        int status() {
            return Integer.parseInt(text.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
        }

        String header(String name) {
            var found = Pattern.compile("(?im)^" + name + ": (.*)$").matcher(text);
            return found.find() ? found.group(1) : "";
        }

        /// The header with which a browser returns the cookie.
        String cookie() {
            return "Cookie: " + header("Set-Cookie").split(";", -1)[0];
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        provider = new TestProvider();
        opened.push(provider);
        var flags = new LinkedHashMap<>(Map.of(
                "data",
                directory.resolve("data").toString(),
                "segment-size",
                "64MiB",
                "http-listen",
                "127.0.0.1:" + port,
                "http-public-url",
                PUBLIC,
                "oidc-issuer",
                provider.issuer(),
                "oidc-scopes",
                "openid groups",
                "oidc-role-mapping",
                "Domain Admins -> operators"));
        for (var key : List.of("broker-listen", "member-listen", "namesrv-listen", "grpc-listen"))
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        opened.push(data.disk());
        var config = ServerConfig.of(values, data.identity().clusterId());
        var node = Node.open(config, data.disk(), _ -> {});
        opened.push(node);
        node.serve();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> ask("GET /health/ready", "Host: localhost").status() == 200);
        permitOperators(config.listening().broker());
        recordLog();
    }

    private static void permitOperators(Address node) throws Exception {
        var entry = AclInfo.entry("Cluster:*", List.of("Get", "Update"), List.of(), "Allow");
        var acl = new AclInfo(new Acl("Role:operators", List.of(entry), List.of()));
        try (var client = RemotingClient.connect(node, Duration.ofSeconds(10), CallerIdentity.ANONYMOUS)) {
            var answer = client.call(RequestCode.AUTH_CREATE_ACL, Fields.of("subject", "Role:operators"), acl.encode());
            assertThat(answer.remark()).isNull();
        }
    }

    private void recordLog() {
        var logger = (Logger) LoggerFactory.getLogger("io.trijet.entrance.login");
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                logLines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        opened.push(() -> logger.detachAppender(appender));
    }

    @BeforeEach
    void reset() {
        provider.change = claims -> claims.claim("groups", List.of("Domain Admins"));
        logLines.clear();
    }

    @AfterAll
    void stop() throws Exception {
        for (var each : opened) each.close();
    }

    private Reply ask(String request, String... headers) throws IOException {
        return ask(port, request, headers);
    }

    private static Reply ask(int port, String request, String... headers) throws IOException {
        var body = request.startsWith("POST") ? "{}" : "";
        var text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return read(new DataInputStream(new BufferedInputStream(socket.getInputStream())));
        }
    }

    private static Reply read(DataInputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) head.append((char) in.readUnsignedByte());
        var length = new Reply(head.toString()).header("Content-Length");
        var body = in.readNBytes(length.isEmpty() ? 0 : Integer.parseInt(length));
        return new Reply(head + new String(body, StandardCharsets.UTF_8));
    }

    /// Goes to the provider and back; the reply has the session's cookie.
    private Reply logIn(String host) throws IOException {
        var begun = ask("GET /login", host);
        var there = URI.create(begun.header("Location"));
        var authorized = ask(there.getPort(), "GET " + there.getPath() + "?" + there.getRawQuery(), "Host: 127.0.0.1");
        var back = URI.create(authorized.header("Location"));
        var finished = ask("GET " + back.getPath() + "?" + back.getRawQuery(), host, begun.cookie());
        assertThat(finished.header("Location")).as(finished.text).isEqualTo("/console");
        return finished;
    }

    @ParameterizedTest
    @ValueSource(strings = {KEPT, REPLACED})
    void behind_a_proxy_the_log_in_uses_the_public_url(String host) throws Exception {
        var begun = ask("GET /login", host);
        assertThat(TestProvider.field(begun.header("Location"), "redirect_uri")).isEqualTo(PUBLIC + "/login/callback");
        assertThat(TestProvider.field(begun.header("Location"), "scope")).isEqualTo("openid groups");
        assertThat(begun.header("Set-Cookie")).contains("Secure");

        var session = logIn(host);
        assertThat(session.header("Set-Cookie")).contains("Secure", "HttpOnly", "SameSite=Lax");
        var change = "POST /v1/console/send-again";
        assertThat(ask(change, host, JSON, session.cookie(), "Origin: " + PUBLIC).text)
                .contains("consumer, id or sentAgain is missing");
        assertThat(ask(change, host, JSON, "Origin: " + PUBLIC).status()).isEqualTo(401);
        for (var origin : List.of("https://evil.example", "http://mq.example.com"))
            assertThat(ask(change, host, JSON, session.cookie(), "Origin: " + origin).text)
                    .contains("Foreign origin");
    }

    @Test
    void the_nodes_own_address_still_works_and_other_names_do_not() throws Exception {
        var own = "Host: 127.0.0.1:" + port;
        assertThat(TestProvider.field(ask("GET /login", own).header("Location"), "redirect_uri"))
                .isEqualTo("http://127.0.0.1:" + port + "/login/callback");
        assertThat(logIn(own).header("Set-Cookie")).doesNotContain("Secure");
        assertThat(ask("GET /login", "Host: evil.example").text).contains("Unknown host", "http-public-url");
    }

    @Test
    void a_denial_and_the_log_say_which_claim_was_read_and_what_it_held() throws Exception {
        provider.change = claims -> claims.claim("groups", List.of("org:team"));
        var held = "the claim 'groups' held ['org:team'], which oidc-role-mapping maps to []";
        for (var credentials : List.of(logIn(KEPT).cookie(), bearer())) {
            var denied = ask("GET /v1/access", KEPT, credentials);
            assertThat(denied.status()).isEqualTo(403);
            assertThat(denied.text).contains("No role in this cluster: " + held);
        }
        assertThat(logLines).filteredOn(line -> line.contains(held)).hasSize(2);
    }

    private String bearer() {
        return "Authorization: Bearer " + provider.token();
    }

    @Test
    void a_rejected_bearer_token_gets_the_reason_and_a_log_line() throws Exception {
        assertThat(ask("GET /v1/access", KEPT, bearer()).status()).isEqualTo(200);
        provider.change = claims -> claims.expirationTime(Date.from(Instant.parse("2020-01-02T03:04:05Z")));
        assertRejected("the token expired at 2020-01-02T03:04:05Z");
        provider.change = claims -> claims.audience("account");
        assertRejected("the token is for the audience ['account'], and oidc-client-id is 'trijet'");
        assertThat(ask("GET /metrics", KEPT).text).containsPattern("trijet_server_http_logins_failed_total [1-9]");
        assertThat(ask("GET /v1/access", KEPT, "Authorization: Bearer of-another-node").text)
                .contains("Token needed", "http-token");
    }

    private void assertRejected(String reason) throws IOException {
        var reply = ask("GET /v1/access", KEPT, bearer());
        assertThat(reply.status()).isEqualTo(401);
        assertThat(reply.text).contains(reason).doesNotContain("http-token");
        assertThat(logLines).anyMatch(line -> line.startsWith("bearer token rejected") && line.contains(reason));
    }

    @Test
    void an_error_of_the_provider_is_shown_with_its_description() throws Exception {
        var reply = ask("GET /login/callback?error=invalid_scope&error_description=no+scope+groups", KEPT);
        assertThat(reply.text).contains("the provider returned an error: invalid_scope: no scope groups");
        assertThat(logLines).anyMatch(line -> line.contains("invalid_scope"));
    }

    @Test
    void after_a_log_out_the_browser_has_no_session_and_the_provider_asks_again() throws Exception {
        var session = logIn(KEPT).cookie();
        assertThat(ask("GET /login", KEPT, session).header("Location")).doesNotContain("prompt");

        var out = ask("POST /logout", KEPT, JSON, session, "Origin: " + PUBLIC, "Sec-Fetch-Site: same-origin");
        assertThat(out.status()).isEqualTo(204);
        assertThat(out.header("Set-Cookie")).startsWith("trijet-session=").contains("Path=/", "Secure");
        assertThat(ask("GET /v1/access", KEPT, out.cookie()).status()).isEqualTo(401);
        assertThat(ask("GET /login", KEPT, out.cookie()).header("Location")).contains("prompt=login");
        assertThat(logLines).anyMatch(line -> line.startsWith("logged out user=person:ann"));
    }

    @Test
    void another_site_cannot_log_a_person_out() throws Exception {
        var session = logIn(KEPT).cookie();
        var replies = List.of(
                ask("POST /logout", KEPT, session, JSON, "Origin: https://evil.example"),
                ask("POST /logout", KEPT, session, JSON, "Sec-Fetch-Site: same-site"),
                ask("POST /logout", "Host: evil.example", session, JSON, "Origin: http://evil.example"),
                ask("POST /logout", KEPT, session, "Content-Type: text/plain"),
                ask("GET /logout", KEPT, session));
        assertThat(replies).extracting(Reply::status).containsExactly(403, 403, 403, 415, 404);
        assertThat(replies).allMatch(reply -> reply.header("Set-Cookie").isEmpty());
    }
}
