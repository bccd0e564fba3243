// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.ClientAuth;
import io.trijet.api.PrivateKeyFile;
import io.trijet.runtime.metrics.CountingMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeTlsTest {
    @TempDir
    private Path directory;

    private CertificateFiles copyOf(CertificateFiles files) throws IOException {
        var copy = new CertificateFiles(
                directory.resolve("node.pem"), directory.resolve("node-key.pem"), Optional.empty(), files.trust());
        replace(files.certificate(), copy.certificate());
        replace(files.key(), copy.key());
        return copy;
    }

    private static void replace(Path with, Path what) throws IOException {
        Files.copy(with, what, StandardCopyOption.REPLACE_EXISTING);
    }

    private static TlsSettings settings(CertificateFiles files) {
        return new TlsSettings(
                TlsMode.PERMISSIVE, TlsMode.DISABLED, true, TlsSettings.ClientAuthPolicy.NOBODY, Optional.of(files));
    }

    @Test
    void changed_certificate_files_are_reloaded_unless_they_are_invalid() throws IOException {
        var files = copyOf(TestCertificates.NODE);
        var other = TestCertificates.issue("other", List.of("localhost"));
        try (var tls = NodeTls.open(settings(files), new CountingMeter())) {
            assertThat(tls.warnings()).isEmpty();
            var changed = new LinkedBlockingQueue<Object>();
            assertThat(tls.http(changed::add)).isPresent();

            replace(other.certificate(), files.certificate());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !tls.warnings().isEmpty());
            assertThat(tls.warnings())
                    .singleElement()
                    .asString()
                    .contains("previous one stays in use", "does not match");
            assertThat(changed).isEmpty();

            replace(other.key(), files.key());
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> changed.size() == 1);
            assertThat(tls.warnings()).isEmpty();
        }
    }

    @Test
    void unusable_certificate_or_key_files_are_rejected_with_the_reason() throws IOException {
        var files = copyOf(TestCertificates.NODE);
        replace(TestCertificates.issue("other", List.of()).key(), files.key());
        assertThatThrownBy(() -> NodeTls.open(settings(files), new CountingMeter()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not match the certificate");
        Files.writeString(files.key(), "-----BEGIN PRIVATE KEY-----\nnonsense\n");
        assertThatThrownBy(() -> NodeTls.open(settings(files), new CountingMeter()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(files.key().toString());
        Files.writeString(files.certificate(), "no certificate");
        assertThatThrownBy(() -> NodeTls.open(settings(files), new CountingMeter()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(files.certificate() + " contains no certificate");
        Files.delete(files.certificate());
        assertThatThrownBy(() -> NodeTls.open(settings(files), new CountingMeter()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(files.certificate() + " does not exist");
    }

    @Test
    void settings_that_need_a_certificate_say_so() {
        assertThatThrownBy(() -> new TlsSettings(
                        TlsMode.ENFORCING,
                        TlsMode.DISABLED,
                        false,
                        TlsSettings.ClientAuthPolicy.NOBODY,
                        Optional.empty()))
                .hasMessageContaining("tls-certificate");
        var untrusting = new CertificateFiles(
                TestCertificates.NODE.certificate(), TestCertificates.NODE.key(), Optional.empty(), Optional.empty());
        assertThatThrownBy(() -> new TlsSettings(
                        TlsMode.ENFORCING,
                        TlsMode.DISABLED,
                        false,
                        new TlsSettings.ClientAuthPolicy(ClientAuth.NONE, ClientAuth.NONE, ClientAuth.REQUIRE),
                        Optional.of(untrusting)))
                .hasMessageContaining("tls-trust");
    }

    @Test
    @SuppressWarnings("InsecureCryptoUsage") // A format that OpenSSL writes.
    void a_password_file_is_utf8_and_its_line_break_is_ignored() throws Exception {
        var files = copyOf(TestCertificates.NODE);
        var key = PrivateKeyFile.read(files.key(), Optional.empty());
        var algorithm = "PBEWithSHA1AndDESede";
        var cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec("größe".toCharArray())));
        var encrypted = new EncryptedPrivateKeyInfo(cipher.getParameters(), cipher.doFinal(key.getEncoded()));
        Files.writeString(
                files.key(),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(encrypted.getEncoded())
                        + "\n-----END ENCRYPTED PRIVATE KEY-----\n");
        var password = Files.writeString(directory.resolve("password"), "größe\r\n");

        var read = new CertificateFiles(files.certificate(), files.key(), Optional.of(password), files.trust()).read();
        assertThat(read.key()).isEqualTo(key);
    }
}
