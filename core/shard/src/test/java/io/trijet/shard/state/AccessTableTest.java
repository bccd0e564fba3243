// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AccessTableTest {
    @Test
    void the_table_has_a_super_user_until_the_last_is_demoted_or_deleted() {
        var table = AccessTable.EMPTY.with(user("ann", false));
        assertThat(table.hasSuperUser()).isFalse();

        table = table.with(user("ann", true)).with(user("ann", true)).with(user("bob", true));

        assertThat(table.without("bob").without("nobody").hasSuperUser()).isTrue();
        assertThat(table.without("bob").with(user("ann", false)).hasSuperUser()).isFalse();
    }

    private static User user(String name, boolean isSuper) {
        return new User(name, "plain:secret", isSuper, true);
    }
}
