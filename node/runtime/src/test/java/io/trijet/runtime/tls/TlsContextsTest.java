// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

final class TlsContextsTest {
    @Test
    void a_valid_certificate_is_accepted_although_its_test_handshake_outlasts_the_timeout() throws IOException {
        var usual = TlsContexts.of(TestCertificates.NODE.read(), new ClientPortTls(TlsMode.ENFORCING, ClientAuth.NONE));
        var hurried = new TlsContexts(
                usual.credentials(), usual.clients(), hurried(usual.accepting()), hurried(usual.dialling()));

        assertThatCode(hurried::testHandshake).doesNotThrowAnyException();
    }

    private static SslContext hurried(SslContext context) {
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {}

            @Override
            protected void initHandler(SslHandler handler) {
                handler.setHandshakeTimeoutMillis(1);
            }
        };
    }
}
