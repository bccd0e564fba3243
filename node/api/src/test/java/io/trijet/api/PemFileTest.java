// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reading of PEM files. `chain.pem` has a node's certificate, one that its issuer has from another,
/// and that one, as `openssl` wrote them.
class PemFileTest {
    private static List<String> blocks() throws IOException {
        try (var in = PemFileTest.class.getResourceAsStream("chain.pem")) {
            assertThat(in).isNotNull();
            var text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            return List.of(text.split("(?<=-----END CERTIFICATE-----\n)", -1)).subList(0, 3);
        }
    }

    private static List<String> names(PemFile file) throws IOException {
        return file.chain().stream()
                .map(one -> one.getSubjectX500Principal().getName())
                .toList();
    }

    @Test
    void a_chain_is_put_in_order_and_has_each_certificate_once() throws Exception {
        var blocks = blocks();
        var node = blocks.get(0);
        var middle = blocks.get(1);
        var root = blocks.get(2);
        for (var text : List.of(
                node + middle + root,
                root + middle + node,
                node + root + middle + middle,
                "Bag Attributes\n" + middle + "\n# text\n" + node + root))
            assertThat(names(new PemFile(Path.of("chain.pem"), text)))
                    .containsExactly("CN=node", "CN=middle", "CN=root");
        assertThat(names(new PemFile(Path.of("one.pem"), root))).containsExactly("CN=root");
    }

    @Test
    void a_file_without_certificates_is_named() {
        assertThatThrownBy(() -> new PemFile(Path.of("empty.pem"), "nothing").chain())
                .hasMessage("empty.pem contains no certificate");
    }
}
