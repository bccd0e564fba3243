// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Files as `openssl` 3.0 writes them, each with a key and its certificate. The keys are for these tests only.
class PrivateKeyFileTest {
    @TempDir
    private Path directory;

    private Path file(String name) throws IOException {
        try (var in = PrivateKeyFileTest.class.getResourceAsStream(name)) {
            var file = directory.resolve(name);
            if (in != null) Files.copy(in, file);
            return file;
        }
    }

    private static boolean belongs(PrivateKey key, Path file, String algorithm) throws Exception {
        var signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update((byte) 1);
        var signed = signature.sign();
        signature.initVerify(PemFile.read(file).certificates().getFirst());
        signature.update((byte) 1);
        return signature.verify(signed);
    }

    @ParameterizedTest
    @CsvSource({
        "ec-sec1.pem, SHA256withECDSA, ",
        "ec-384-crlf.pem, SHA256withECDSA, ",
        "ec-from-pkcs12.pem, SHA256withECDSA, ",
        "ec-encrypted.pem, SHA256withECDSA, changeit",
        "ec-encrypted-3des.pem, SHA256withECDSA, changeit",
        "rsa-pkcs1.pem, SHA256withRSA, ",
        "ed25519.pem, Ed25519, ",
    })
    void a_key_is_read_in_every_form(String name, String algorithm, String password) throws Exception {
        var file = file(name);
        var key = PrivateKeyFile.read(file, Optional.ofNullable(password));
        assertThat(belongs(key, file, algorithm)).isTrue();
    }

    @Test
    void a_key_that_cannot_be_read_is_rejected_with_what_to_do() throws Exception {
        assertThatThrownBy(() -> PrivateKeyFile.read(file("ec-old-encryption.pem"), Optional.of("changeit")))
                .hasMessageContaining("openssl pkcs8 -topk8");
        var encrypted = file("ec-encrypted.pem");
        assertThatThrownBy(() -> PrivateKeyFile.read(encrypted, Optional.empty()))
                .hasMessageContaining("tls-key-password-file");
        assertThatThrownBy(() -> PrivateKeyFile.read(encrypted, Optional.of("wrong")))
                .hasMessageContaining("password is wrong");
        var other = Files.writeString(directory.resolve("other.pem"), "-----BEGIN X-----\n-----END X-----");
        assertThatThrownBy(() -> PrivateKeyFile.read(other, Optional.empty())).hasMessageContaining("no private key");
        assertThatThrownBy(() -> PrivateKeyFile.read(directory.resolve("none.pem"), Optional.empty()))
                .hasMessageContaining("does not exist");
    }

    @Test
    void an_ec_key_that_is_truncated_or_has_impossible_lengths_is_rejected() throws Exception {
        for (var hex : List.of("30", "307702", "30770482", "307704847fffffff", "30770484fffffffa")) {
            var content = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
            var file = Files.writeString(
                    directory.resolve("cut.pem"),
                    "-----BEGIN EC PRIVATE KEY-----\n" + content + "\n-----END EC PRIVATE KEY-----\n");

            assertThatThrownBy(() -> PrivateKeyFile.read(file, Optional.empty()))
                    .hasMessageContaining("no readable private key");
        }
    }
}
