// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SelfSignedCertificateTest {
    private static final Instant NOW = Instant.parse("2026-12-21T12:00:00Z");

    @Test
    void the_certificate_names_the_hosts_and_is_self_signed() throws Exception {
        var hosts = List.of("mq1", "localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");
        var made = SelfSignedCertificate.of("n0", hosts, NOW, Duration.ofDays(10_000));
        var certificate = made.certificate();
        certificate.verify(certificate.getPublicKey());
        certificate.checkValidity(Date.from(NOW));
        certificate.checkValidity(Date.from(NOW.plus(Duration.ofDays(10_000))));
        assertThat(certificate.getVersion()).isEqualTo(3);
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=n0");
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactlyElementsOf(hosts);

        var signing = Signature.getInstance("SHA256withECDSA");
        signing.initSign(made.key());
        signing.update(new byte[1]);
        var proof = signing.sign();
        signing.initVerify(certificate);
        signing.update(new byte[1]);
        assertThat(signing.verify(proof)).as("the key is the certificate's").isTrue();
    }
}
