// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionIdTest {
    @Test
    void a_transaction_id_survives_encoding() {
        var id = new TransactionId("broker-a", 5, 1L << 52);
        assertThat(TransactionId.read(id.write())).contains(id);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "0102FC000000017ADE0B3AE54100000001", "broker-a 5", "broker-a five 6", "broker-a 5 6 7"})
    void a_malformed_transaction_id_is_rejected(String text) {
        assertThat(TransactionId.read(text)).isEmpty();
    }
}
