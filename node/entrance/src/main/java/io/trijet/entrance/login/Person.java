// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.util.List;

/// Somebody for whom the provider vouches. The name is for people to read: only the roles permit anything.
public record Person(String name, List<String> roles) {
    public Person {
        roles = List.copyOf(roles);
    }
}
