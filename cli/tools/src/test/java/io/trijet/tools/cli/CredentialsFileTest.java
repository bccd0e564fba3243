// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Address;
import io.trijet.protocol.access.Credentials;
import io.trijet.protocol.body.UserInfo;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.AnsweringBroker;
import io.trijet.tools.wire.UserAdmin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CredentialsFileTest {
    @Test
    void a_secret_is_kept_if_the_response_to_its_request_is_lost(@TempDir Path directory) throws Exception {
        try (var broker = new AnsweringBroker(_ -> {
            throw new IllegalStateException("closes the connection");
        })) {
            var users = new UserAdmin(List.of(Address.parse(broker.address())));
            var update = new UserInfo("u", Optional.of("new-secret"), Optional.empty(), Optional.empty());
            var file = CredentialsFile.write(directory.resolve("u.yml"), new Credentials("u", "new-secret"));

            assertThatThrownBy(() -> file.keepAfter(() -> users.update(update))).isInstanceOf(Failure.class);
            assertThat(file.fresh()).content().contains("new-secret");
        }
    }
}
