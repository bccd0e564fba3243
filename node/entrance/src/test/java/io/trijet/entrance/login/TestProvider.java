// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// A small OpenID Connect provider on this machine, at which `ann` is always logged in. `change` makes its tokens
/// wrong. Like Okta, it takes one kind of client credentials in a request; like Dex, it can withhold the groups unless
/// their scope is requested.
public final class TestProvider implements AutoCloseable {
    private final HttpServer server;
    private final ECKey key;
    /// What was asked for, by the code that was given.
    private final Map<String, Map<String, String>> codes = new HashMap<>();
    public volatile UnaryOperator<JWTClaimsSet.Builder> change = claims -> claims;
    volatile UnaryOperator<String> changeDiscovery = page -> page;
    volatile UnaryOperator<String> changeTokenResponse = page -> page;
    volatile boolean needsGroupsScope;
    /// The client's credentials that a token request must have: `basic ID:SECRET` or `form ID:SECRET`.
    volatile String credentials = "form trijet:";

    public TestProvider() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID("first").generate();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/.well-known/openid-configuration",
                exchange -> answer(exchange, 200, changeDiscovery.apply("""
                {"issuer":"%1$s","authorization_endpoint":"%1$s/authorize","token_endpoint":"%1$s/token","jwks_uri":"%1$s/keys"}
                """.formatted(issuer()))));
        server.createContext("/keys", exchange -> answer(exchange, 200, new JWKSet(key.toPublicJWK()).toString()));
        server.createContext("/authorize", this::authorize);
        server.createContext("/token", this::token);
        server.start();
    }

    public String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        var bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        try (var out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }

    static Map<String, String> fields(String query) {
        var fields = new HashMap<String, String>();
        for (var field : query.split("&", -1)) {
            int equals = field.indexOf('=');
            fields.put(
                    field.substring(0, equals), URLDecoder.decode(field.substring(equals + 1), StandardCharsets.UTF_8));
        }
        return fields;
    }

    private void authorize(HttpExchange exchange) throws IOException {
        var asked = fields(exchange.getRequestURI().getRawQuery());
        codes.put("code-" + asked.get("state"), asked);
        exchange.getResponseHeaders()
                .add(
                        "Location",
                        asked.get("redirect_uri") + "?code=code-" + asked.get("state") + "&state="
                                + asked.get("state"));
        answer(exchange, 302, "");
    }

    /// A code counts once, and only with the verifier of its challenge.
    private void token(HttpExchange exchange) throws IOException {
        var form = fields(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (!credentials.equals(credentials(exchange, form))) {
            answer(exchange, 401, "{\"error\":\"invalid_client\"}");
            return;
        }
        var asked = codes.remove(form.get("code"));
        if (asked == null) {
            answer(exchange, 400, "{\"error\":\"invalid_grant\"}");
            return;
        }
        boolean isOwn = Objects.equals(asked.get("redirect_uri"), form.get("redirect_uri"))
                && Objects.equals(asked.get("code_challenge"), challenge(form.getOrDefault("code_verifier", "")));
        if (isOwn) answer(exchange, 200, tokenResponse(asked));
        else answer(exchange, 400, "{\"error\":\"invalid_grant\"}");
    }

    private static String credentials(HttpExchange exchange, Map<String, String> form) {
        var basic = exchange.getRequestHeaders().getFirst("Authorization");
        if (basic == null) return "form " + form.get("client_id") + ":" + form.getOrDefault("client_secret", "");
        if (form.containsKey("client_id")) return "multiple";
        var pair = new String(Base64.getDecoder().decode(basic.substring("Basic ".length())), StandardCharsets.UTF_8);
        return "basic " + URLDecoder.decode(pair, StandardCharsets.UTF_8);
    }

    private String tokenResponse(Map<String, String> asked) {
        var scopes = List.of(asked.getOrDefault("scope", "").split(" ", -1));
        var token = signed(key, asked.getOrDefault("nonce", ""), !needsGroupsScope || scopes.contains("groups"));
        return changeTokenResponse.apply(
                "{\"access_token\":\"a\",\"token_type\":\"Bearer\",\"expires_in\":300,\"id_token\":\"" + token + "\"}");
    }

    private static String challenge(String verifier) {
        try {
            var hash = MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /// A token for ann.
    public String token() {
        return signed(key, "", true);
    }

    /// The same, signed by somebody else.
    String forged() throws JOSEException {
        return signed(new ECKeyGenerator(Curve.P_256).keyID("first").generate(), "", true);
    }

    private String signed(ECKey by, String nonce, boolean hasGroups) {
        var now = Instant.now();
        var claims = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .subject("4711")
                .audience("trijet")
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusSeconds(300)))
                .claim("nonce", nonce)
                .claim("preferred_username", "ann")
                .serializeNullClaims(true);
        if (hasGroups) claims.claim("groups", List.of("/operators", "/unknown"));
        var token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(by.getKeyID()).build(),
                change.apply(claims).build());
        try {
            token.sign(new ECDSASigner(by));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return token.serialize();
    }

    /// The value of a query's field in a location.
    public static String field(String location, String name) {
        return Objects.requireNonNull(
                fields(location.substring(location.indexOf('?') + 1)).get(name),
                () -> name + " in " + Arrays.toString(location.split("&", -1)));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
