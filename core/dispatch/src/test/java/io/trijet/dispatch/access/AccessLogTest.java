// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AccessLogTest {
    @Test
    void the_audit_log_has_the_types_of_edits_and_none_of_their_values() {
        var user = new UserInfo("ann", Optional.of("secret"), Optional.empty(), Optional.empty());
        var request = new EditRequest.ApplyEdits(
                List.of(new Edit.CreateUser(user), new Edit.DeleteUser("bob")), ExpectedState.ANY);

        assertThat(AccessLog.editTypes(request)).isEqualTo(" edits=CreateUser,DeleteUser");
        assertThat(AccessLog.editTypes(new UserRequest.CreateUser(user))).isEmpty();
    }
}
