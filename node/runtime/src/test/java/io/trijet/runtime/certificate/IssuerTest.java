// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.PemFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuerTest {
    /// In `X509Certificate.getKeyUsage`.
    private static final int SIGNS_CERTIFICATES = 5;

    private static final int SIGNS_REVOCATIONS = 6;

    @TempDir
    private Path directory;

    /// Python from 3.13 on and `openssl verify -x509_strict` ask for it (RFC 5280 4.2.1.3).
    @Test
    void the_issuers_certificate_says_that_it_signs_others() throws Exception {
        Issuer.in(directory).issue("n0", List.of("n0.example.com"), 30);
        var issuer = PemFile.read(directory.resolve(Issuer.CERTIFICATE))
                .certificates()
                .getFirst();
        assertThat(issuer.getKeyUsage()[SIGNS_CERTIFICATES]).isTrue();
        assertThat(issuer.getKeyUsage()[SIGNS_REVOCATIONS]).isTrue();
        assertThat(issuer.getCriticalExtensionOIDs()).contains("2.5.29.15", "2.5.29.19");
    }

    @Test
    void a_node_certificate_includes_localhost_and_a_client_certificate_has_no_hosts() throws Exception {
        var node = Issuer.in(directory).issue("n0", List.of("n0.example.com", "10.0.0.10"), 30);
        var hosts = PemFile.read(node.certificate()).certificates().getFirst().getSubjectAlternativeNames();
        assertThat(hosts)
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("n0.example.com", "10.0.0.10", "localhost", "127.0.0.1");
        var client = Issuer.in(directory).issue("app", List.of(), 30);
        assertThat(PemFile.read(client.certificate()).certificates().getFirst().getSubjectAlternativeNames())
                .isNull();
    }
}
