// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.SignedText;
import org.junit.jupiter.api.Test;

final class AuthorizationTest {
    private static final String TIME = "20261221T154342Z";
    private static final String SIGNATURE = "27AD125F1059F6809835116E03A11890F1E532FD";

    private static String header(String credential) {
        return "MQv2-HMAC-SHA1 Credential=" + credential + ", SignedHeaders=x-mq-date-time, Signature=" + SIGNATURE;
    }

    @Test
    void the_header_names_the_user_and_the_signature_of_the_time() {
        var expected = new SignedText("user1", TIME, SIGNATURE);
        assertThat(Authorization.read(header("user1"), TIME)).contains(expected);
        assertThat(Authorization.read(header("user1/cn-hangzhou/Rocketmq"), TIME))
                .contains(expected);
    }

    @Test
    void without_a_user_there_is_nothing_to_check() {
        assertThat(Authorization.read("", TIME)).isEmpty();
        assertThat(Authorization.read("Basic dXNlcjE6c2VjcmV0MQ==", TIME)).isEmpty();
        assertThat(Authorization.read(header(""), TIME)).isEmpty();
    }
}
