// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.List;

/// All roles that a user has.
public record RolesOfUser(String user, List<String> roles) {
    public RolesOfUser {
        roles = List.copyOf(roles);
    }
}
