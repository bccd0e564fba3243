// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CredentialsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "accessKey: admin\nsecretKey: a=b:c",
                "# mqadmin's conf/tools.yml\naccessKey: \"admin\"\nsecretKey: 'a=b:c'\n",
                "secretKey = a=b:c\naccessKey = admin",
                "accesskey:admin\r\nsecretkey:a=b:c\r\n"
            })
    void a_file_for_mqadmin_is_read(String text) {
        assertThat(Credentials.parse(text)).isEqualTo(new Credentials("admin", "a=b:c"));
    }

    @Test
    void nothing_shows_the_secret() {
        assertThat(new Credentials("admin", "s3cret").toString()).doesNotContain("s3cret");
        assertThatThrownBy(() -> Credentials.parse("secretKey: s3cret"))
                .hasMessageContaining("accessKey")
                .message()
                .doesNotContain("s3cret");
    }
}
