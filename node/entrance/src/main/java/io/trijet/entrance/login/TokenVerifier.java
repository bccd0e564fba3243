// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Verifies that a token is signed by the provider, is meant for this cluster, and has not expired. Thread-safe; a call
/// may wait for the provider's keys.
///
/// The library makes the decision. This class adds the claim values to its error messages, but only for tokens with a
/// valid signature.
final class TokenVerifier {
    /// The accepted signature algorithms. All are asymmetric, so that only the provider can sign.
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private static final List<String> REQUIRED = List.of("sub", "exp", "iat");

    private final String issuer;
    private final String clientId;
    private final DefaultJWTClaimsVerifier<SecurityContext> rules;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    TokenVerifier(String issuer, String clientId, JWKSource<SecurityContext> keys) {
        this.issuer = issuer;
        this.clientId = clientId;
        rules = new DefaultJWTClaimsVerifier<>(
                clientId, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.copyOf(REQUIRED));
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys));
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        processor.setJWTClaimsSetVerifier((claims, _) -> check(claims));
    }

    JWTClaimsSet claims(JWT token) throws LoginException {
        try {
            return processor.process(token, null);
        } catch (BadJWTException e) {
            throw new LoginException(String.valueOf(e.getMessage()), e);
        } catch (BadJOSEException | JOSEException e) {
            throw new LoginException(
                    "the token cannot be verified with the keys of " + issuer + ": "
                            + Excerpt.of(String.valueOf(e.getMessage())),
                    e);
        }
    }

    private void check(JWTClaimsSet claims) throws BadJWTException {
        // The library treats a claim whose value is null as present.
        for (var name : REQUIRED)
            if (claims.getClaim(name) == null) throw new BadJWTException("the token has no claim '" + name + "'");
        try {
            rules.verify(claims, null);
        } catch (BadJWTException e) {
            throw new BadJWTException(reason(claims, e), e);
        }
    }

    private String reason(JWTClaimsSet claims, BadJWTException rejection) {
        if (rejection instanceof ExpiredJWTException)
            return "the token expired at " + claims.getExpirationTime().toInstant();
        if (!claims.getAudience().contains(clientId))
            return "the token is for the audience " + Excerpt.of(claims.getAudience()) + ", and oidc-client-id is '"
                    + clientId + "'";
        if (!Objects.equals(claims.getIssuer(), issuer))
            return "the token is from the issuer '" + Excerpt.of(String.valueOf(claims.getIssuer()))
                    + "', and oidc-issuer is '" + issuer + "'";
        return "the token is not valid: " + rejection.getMessage();
    }
}
