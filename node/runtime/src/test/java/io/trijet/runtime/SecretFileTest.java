// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretFileTest {
    @ParameterizedTest
    @CsvSource({
        "rw-------, rw-------, false",
        "rw-r-----, rw-------, true",
        "rw----r--, rw-------, true",
        // A Windows drive under WSL: each file is shown so, whatever chmod does.
        "rwxrwxrwx, rwxrwxrwx, false",
    })
    void a_secret_is_open_to_others_only_where_modes_are_kept(String file, String ownersOnly, boolean isOpen) {
        var open = SecretFile.openFor(
                PosixFilePermissions.fromString(file), () -> PosixFilePermissions.fromString(ownersOnly));
        assertThat(open.isPresent()).isEqualTo(isOpen);
    }
}
