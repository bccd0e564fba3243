// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.trijet.config.LoginSettings;
import io.trijet.config.RoleMapping;
import io.trijet.entrance.login.LoginFlow.Finished;
import io.trijet.entrance.login.LoginFlow.Step;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Logging in at a provider on this machine, and what is refused.
final class LoginFlowTest {
    private static final String ORIGIN = "https://mq1:8071";

    private TestProvider provider;
    private LoginFlow flow;
    private Instant now = Instant.now();

    // The settings of the next `flow()`.
    private SecretKey key = key(1);
    private Optional<String> secret = Optional.empty();
    private List<String> scopes = List.of("openid", "profile", "email");
    private String mapping = "";
    private List<String> clusterRoles = List.of("operators", "readers");

    private static SecretKey key(int first) {
        return new SecretKeySpec(new byte[] {(byte) first}, "HmacSHA256");
    }

    @BeforeEach
    void start() throws Exception {
        provider = new TestProvider();
        flow = flow();
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    private LoginFlow flow() {
        var settings = new LoginSettings(
                URI.create(provider.issuer()),
                "trijet",
                secret,
                scopes,
                "groups",
                RoleMapping.parse(mapping),
                Optional.empty(),
                key);
        return new LoginFlow(settings, () -> now, () -> clusterRoles);
    }

    /// Where the provider sends the browser.
    private static String back(Step begun) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var answer = client.send(
                    HttpRequest.newBuilder(URI.create(begun.location())).build(), BodyHandlers.discarding());
            return answer.headers().firstValue("Location").orElseThrow();
        }
    }

    private Finished finish(Step begun, String location) throws LoginException {
        return flow.finish(
                ORIGIN, begun.cookie(), TestProvider.field(location, "state"), TestProvider.field(location, "code"));
    }

    /// A whole log-in with the current settings.
    private Finished logIn() throws Exception {
        flow = flow();
        var begun = flow.begin(ORIGIN, "", false);
        return finish(begun, back(begun));
    }

    @Test
    void a_log_in_creates_a_one_hour_session_with_the_roles_that_the_cluster_has() throws Exception {
        var begun = flow.begin(ORIGIN, "#/topics", false);
        var location = back(begun);
        assertThat(location).startsWith(ORIGIN + "/login/callback?");
        var done = finish(begun, location);

        assertThat(done.view()).isEqualTo("#/topics");
        assertThat(flow.ofCookie(done.cookie()))
                .contains(
                        new Person("ann", List.of("operators"), "the claim 'groups' held ['/operators', '/unknown']"));
        assertThat(flow().ofCookie(done.cookie())).isPresent();
        key = key(2);
        assertThat(flow().ofCookie(done.cookie())).isEmpty();
        assertThat(flow.ofCookie("x" + done.cookie())).isEmpty();
        assertThat(flow.ofCookie(begun.cookie())).isEmpty();
        now = now.plus(LoginFlow.SESSION).plusSeconds(1);
        assertThat(flow.ofCookie(done.cookie())).isEmpty();
    }

    @Test
    void a_session_from_a_node_of_an_earlier_version_is_known() {
        var cookie = new SealedText("session", key)
                .seal("{\"name\":\"ann\",\"roles\":[\"operators\"]}", now.plusSeconds(60));
        assertThat(flow.ofCookie(cookie).orElseThrow().roles()).containsExactly("operators");
    }

    @Test
    void a_log_in_ends_in_the_browser_that_began_it_and_only_once() throws Exception {
        var begun = flow.begin(ORIGIN, "", false);
        var location = back(begun);
        var other = flow.begin(ORIGIN, "", false);
        assertThatThrownBy(() -> finish(other, location)).hasMessageContaining("was not started here by this browser");
        assertThat(finish(begun, location).cookie()).isNotEmpty();
        assertThatThrownBy(() -> finish(begun, location)).hasMessageContaining("rejected the authorization code");

        var late = flow.begin(ORIGIN, "", false);
        var lateLocation = back(late);
        now = now.plus(LoginFlow.LOGIN_TIMEOUT).plusSeconds(1);
        assertThatThrownBy(() -> finish(late, lateLocation)).hasMessageContaining("10 minutes");
    }

    @Test
    void a_malformed_host_or_a_missing_code_fails_the_log_in() throws Exception {
        assertThatThrownBy(() -> flow.begin("http://mq1:a b", "", false)).isInstanceOf(LoginException.class);
        var begun = flow.begin(ORIGIN, "", false);
        assertThatThrownBy(
                        () -> flow.finish(ORIGIN, begun.cookie(), TestProvider.field(begun.location(), "state"), " "))
                .hasMessage("the provider sent no authorization code");
    }

    @Test
    void a_token_of_another_log_in_is_rejected() {
        provider.change = claims -> claims.claim("nonce", "of another");
        assertThatThrownBy(this::logIn).hasMessageContaining("another login");
        provider.change = claims -> claims.claim("nonce", null);
        assertThatThrownBy(this::logIn).hasMessageContaining("another login");
    }

    @Test
    void a_client_with_a_secret_sends_one_kind_of_credentials() throws Exception {
        secret = Optional.of("s+c:r t%");
        provider.credentials = "basic trijet:s+c:r t%";
        assertThat(logIn().person().name()).isEqualTo("ann");

        provider.changeDiscovery =
                page -> page.replace("{", "{\"token_endpoint_auth_methods_supported\":[\"client_secret_post\"],");
        provider.credentials = "form trijet:s+c:r t%";
        assertThat(logIn().person().name()).isEqualTo("ann");

        secret = Optional.of("mistyped");
        assertThatThrownBy(this::logIn).hasMessageContaining("invalid_client").hasMessageNotContaining("mistyped");
    }

    @Test
    void groups_that_need_a_scope_come_once_it_is_configured() throws Exception {
        provider.needsGroupsScope = true;
        assertThat(logIn().person().explanation())
                .startsWith(
                        "No role in this cluster: the token had no claim 'groups' (oidc-roles-claim), only ['aud',");
        scopes = List.of("openid", "groups");
        assertThat(logIn().person().roles()).containsExactly("operators");
    }

    @Test
    void with_a_mapping_only_mapped_groups_give_roles() throws Exception {
        mapping = "Domain Admins -> operators; org:team -> readers, missing";
        provider.change = claims -> claims.claim("groups", List.of("org:team", "operators"));
        assertThat(logIn().person().explanation())
                .isEqualTo("Roles ['readers']: the claim 'groups' held ['org:team', 'operators'],"
                        + " which oidc-role-mapping maps to ['readers', 'missing'].");
        provider.change = claims -> claims.claim("groups", "Domain Admins");
        assertThat(logIn().person().roles()).containsExactly("operators");
    }

    @Test
    void claims_that_are_null_give_no_role_and_no_name() throws Exception {
        provider.change = claims -> claims.claim("groups", null).claim("preferred_username", null);
        assertThat(logIn().person()).isEqualTo(new Person("4711", List.of(), "the claim 'groups' was null"));
    }

    @Test
    void a_session_fits_into_a_cookie_or_the_log_in_fails() throws Exception {
        var groups = IntStream.range(0, 200).mapToObj("%036d"::formatted).toList();
        provider.change = claims -> claims.claim("groups", groups);
        assertThat(flow.ofCookie(logIn().cookie()).orElseThrow().claim()).endsWith("...] (200 in all)");
        clusterRoles = groups.subList(0, 71);
        assertThat(flow.ofCookie(logIn().cookie()).orElseThrow().roles()).hasSize(71);
        clusterRoles = groups.subList(0, 72);
        assertThatThrownBy(this::logIn).hasMessage("ann has too many roles");
    }

    @Test
    void a_program_is_authenticated_by_a_token_of_the_provider() throws Exception {
        assertThat(flow.ofToken(provider.token()).orElseThrow().roles()).containsExactly("operators");
        for (var other : List.of("no token", "", "a.b.c", "bnVsbA.e30.c", "e30.e30.c"))
            assertThat(flow.ofToken(other)).as(other).isEmpty();
        var withNullClaims = provider.token().replaceFirst("\\..*\\.", ".bnVsbA.");
        assertThatThrownBy(() -> flow.ofToken(withNullClaims)).isInstanceOf(LoginException.class);
    }

    @Test
    void tokens_that_the_provider_did_not_sign_are_rejected() throws Exception {
        var unsigned = new PlainJWT(SignedJWT.parse(provider.token()).getJWTClaimsSet()).serialize();
        provider.change = claims -> claims.audience("another");
        for (var token : List.of(provider.forged(), unsigned))
            assertThatThrownBy(() -> flow.ofToken(token)).hasMessageStartingWith("the token cannot be verified");
    }

    private void assertRejected(UnaryOperator<JWTClaimsSet.Builder> fault, String reason) {
        provider.change = fault;
        assertThatThrownBy(() -> flow.ofToken(provider.token()))
                .isInstanceOf(LoginException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void a_token_that_is_expired_or_not_for_this_cluster_is_rejected_with_the_reason() {
        var past = Date.from(Instant.parse("2020-01-02T03:04:05Z"));
        assertRejected(claims -> claims.expirationTime(past), "the token expired at 2020-01-02T03:04:05Z");
        assertRejected(claims -> claims.audience("account"), "audience ['account'], and oidc-client-id is 'trijet'");
        assertRejected(claims -> claims.claim("aud", null), "audience [], and");
        assertRejected(claims -> claims.issuer("https://another"), "issuer 'https://another', and oidc-issuer is");
        assertRejected(claims -> claims.issuer(null), "issuer 'null'");
        assertRejected(claims -> claims.notBeforeTime(Date.from(now.plusSeconds(3600))), "before use time");
        assertRejected(claims -> claims.subject(null), "no claim 'sub'");
        assertRejected(claims -> claims.expirationTime(null).serializeNullClaims(false), "no claim 'exp'");
        assertRejected(claims -> claims.expirationTime(null), "exp");
    }

    private void assertDiscoveryFails(UnaryOperator<String> fault, String reason) {
        provider.changeDiscovery = fault;
        assertThatThrownBy(() -> flow().begin(ORIGIN, "", false))
                .isInstanceOf(LoginException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void a_discovery_document_must_name_this_issuer_and_safe_endpoints() {
        assertDiscoveryFails(page -> page.replace("\",\"authorization_", "/other\",\"authorization_"), "its issuer is");
        for (var endpoint : List.of("/authorize", "/token", "/keys"))
            assertDiscoveryFails(
                    page -> page.replace(provider.issuer() + endpoint, "ftp://127.0.0.1" + endpoint),
                    "expected https://");
        assertDiscoveryFails(page -> page.replace("jwks_uri", "other"), "it has no jwks_uri");
        for (var text : List.of("<html>", "null", "[]", "{}", "{\"issuer\":\"\"}", "{\"issuer\":\"a:b?c\"}"))
            assertDiscoveryFails(_ -> text, "cannot get the discovery document");
    }

    @Test
    void fields_of_the_discovery_document_that_a_log_in_does_not_use_may_be_malformed() throws Exception {
        provider.changeDiscovery =
                page -> page.replace("{", "{\"ui_locales_supported\":[\"en_US!\"],\"op_tos_uri\":1,");
        assertThat(logIn().person().name()).isEqualTo("ann");
    }

    @Test
    void a_token_response_needs_an_id_token_and_nothing_else() throws Exception {
        provider.changeTokenResponse = page -> "{" + page.substring(page.indexOf("\"id_token"));
        assertThat(logIn().person().name()).isEqualTo("ann");
        for (var text : List.of("<html>", "null", "{}", "{\"id_token\":null}", "{\"id_token\":\"a\"}")) {
            provider.changeTokenResponse = _ -> text;
            assertThatThrownBy(this::logIn).as(text).isInstanceOf(LoginException.class);
        }
    }

    @Test
    void a_provider_that_does_not_answer_is_asked_again_after_a_while() {
        provider.close();
        assertThatThrownBy(() -> flow.begin(ORIGIN, "", false))
                .hasMessageContaining("cannot get the discovery document");
        assertThatThrownBy(() -> flow.begin(ORIGIN, "", false))
                .hasMessageContaining("did not respond to a recent request");
        now = now.plusSeconds(6);
        assertThatThrownBy(() -> flow.begin(ORIGIN, "", false))
                .hasMessageContaining("cannot get the discovery document");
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
