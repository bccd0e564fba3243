// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {
    @Test
    void the_token_is_made_once_and_only_its_owner_reads_it(@TempDir Path data) throws Exception {
        var made = TokenFile.in(data);
        var text = Files.readString(made.path()).strip();
        assertThat(text).matches("[0-9a-f]{64}");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made.path())))
                .isEqualTo("rw-------");
        assertThat(made.toString()).doesNotContain(text);
        assertThat(TokenFile.in(data).token().isIn("Bearer " + text)).isTrue();
        Files.writeString(made.path(), "torn");
        assertThat(TokenFile.in(data).token().isIn("Bearer torn")).isFalse();
    }
}
