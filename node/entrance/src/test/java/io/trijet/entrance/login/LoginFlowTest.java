// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import io.trijet.config.LoginSettings;
import io.trijet.entrance.login.LoginFlow.Step;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Logging in at a provider on this machine, and what is refused.
final class LoginFlowTest {
    private static final String ORIGIN = "https://mq1:8071";
    private static final SecretKey KEY = key(1);

    private TestProvider provider;
    private LoginFlow flow;
    private Instant now = Instant.now();

    private static SecretKey key(int first) {
        return new SecretKeySpec(new byte[] {(byte) first}, "HmacSHA256");
    }

    @BeforeEach
    void start() throws Exception {
        provider = new TestProvider();
        flow = flow("groups", KEY);
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    private LoginFlow flow(String rolesClaim, SecretKey key) {
        var issuer = URI.create(provider.issuer());
        return new LoginFlow(
                new LoginSettings(issuer, "trijet", Optional.empty(), rolesClaim, Optional.empty(), key), () -> now);
    }

    /// Where the provider sends the browser.
    private static String back(Step begun) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var answer = client.send(
                    HttpRequest.newBuilder(URI.create(begun.location())).build(), BodyHandlers.discarding());
            return answer.headers().firstValue("Location").orElseThrow();
        }
    }

    private Step finish(Step begun, String location) throws LoginException {
        return flow.finish(
                ORIGIN,
                begun.cookie(),
                TestProvider.field(location, "state"),
                TestProvider.field(location, "code"),
                "operators"::equals);
    }

    @Test
    void who_logged_in_is_known_for_an_hour_with_the_roles_that_the_cluster_has() throws Exception {
        var begun = flow.begin(ORIGIN, "#/topics");
        var location = back(begun);
        assertThat(location).startsWith(ORIGIN + "/login/callback?");
        var done = finish(begun, location);

        assertThat(done.location()).isEqualTo("#/topics");
        assertThat(flow.ofCookie(done.cookie())).contains(new Person("ann", List.of("operators")));
        assertThat(flow("groups", KEY).ofCookie(done.cookie())).isPresent();
        assertThat(flow("groups", key(2)).ofCookie(done.cookie())).isEmpty();
        assertThat(flow.ofCookie("x" + done.cookie())).isEmpty();
        assertThat(flow.ofCookie(begun.cookie())).isEmpty();
        now = now.plus(LoginFlow.SESSION).plusSeconds(1);
        assertThat(flow.ofCookie(done.cookie())).isEmpty();
    }

    @Test
    void a_log_in_ends_in_the_browser_that_began_it_and_only_once() throws Exception {
        var begun = flow.begin(ORIGIN, "");
        var location = back(begun);
        var other = flow.begin(ORIGIN, "");
        assertThatThrownBy(() -> finish(other, location)).hasMessageContaining("did not begin");
        assertThat(finish(begun, location).cookie()).isNotEmpty();
        assertThatThrownBy(() -> finish(begun, location)).hasMessageContaining("did not take the code");

        var late = flow.begin(ORIGIN, "");
        var lateLocation = back(late);
        now = now.plus(LoginFlow.PATIENCE).plusSeconds(1);
        assertThatThrownBy(() -> finish(late, lateLocation)).hasMessageContaining("10 minutes");
    }

    @Test
    void a_token_of_another_log_in_is_refused() throws Exception {
        provider.change = claims -> claims.claim("nonce", "of another");
        var begun = flow.begin(ORIGIN, "");
        var location = back(begun);
        assertThatThrownBy(() -> finish(begun, location)).hasMessageContaining("another log-in");
    }

    @Test
    void programs_are_known_by_the_providers_token() {
        assertThat(flow.ofToken(provider.token())).contains(new Person("ann", List.of("operators", "unknown")));
        provider.change = claims -> claims.claim("realm_access", Map.of("roles", List.of("readers")));
        assertThat(flow("realm_access.roles", KEY).ofToken(provider.token()))
                .contains(new Person("ann", List.of("readers")));
        assertThat(flow("realm_access.none", KEY).ofToken(provider.token())).contains(new Person("ann", List.of()));
    }

    @Test
    void tokens_that_are_not_for_this_cluster_or_not_of_the_provider_are_nobodys() throws Exception {
        assertThat(flow.ofToken(provider.forged())).isEmpty();
        assertThat(flow.ofToken("no token")).isEmpty();
        var unsigned = new JWTClaimsSet.Builder()
                .issuer(provider.issuer())
                .subject("4711")
                .audience("trijet")
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plus(Duration.ofHours(1))))
                .build();
        assertThat(flow.ofToken(new PlainJWT(unsigned).serialize())).isEmpty();
        List<UnaryOperator<JWTClaimsSet.Builder>> faults = List.of(
                claims -> claims.audience("another"),
                claims -> claims.issuer("https://another"),
                claims -> claims.expirationTime(Date.from(Instant.now().minusSeconds(120))),
                claims -> claims.expirationTime(null));
        for (var fault : faults) {
            provider.change = fault;
            assertThat(flow.ofToken(provider.token())).isEmpty();
        }
        provider.change = claims -> claims;
        assertThat(flow.ofToken(provider.token())).isPresent();
    }

    @Test
    void a_provider_that_does_not_answer_is_asked_again_after_a_while() throws Exception {
        provider.close();
        assertThatThrownBy(() -> flow.begin(ORIGIN, "")).hasMessageContaining("does not say how to log in");
        assertThatThrownBy(() -> flow.begin(ORIGIN, "")).hasMessageContaining("did not answer a moment ago");
        now = now.plusSeconds(6);
        assertThatThrownBy(() -> flow.begin(ORIGIN, "")).hasMessageContaining("does not say how to log in");
    }

    @Test
    void secrets_are_only_sent_over_https_or_on_this_machine() {
        assertThat(LoginSettings.checked(URI.create("https://login.example.com/a")))
                .isNotNull();
        assertThat(LoginSettings.checked(URI.create("http://localhost:8080"))).isNotNull();
        for (var text : List.of("http://login.example.com", "http://10.0.0.1", "ftp://localhost", "login"))
            assertThatThrownBy(() -> LoginSettings.checked(URI.create(text))).hasMessageContaining("expected https://");
    }
}
