// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import java.util.List;
import java.util.Optional;

/// What a file says of a user. What is empty stays as it is. `secretTrouble` says why there is no secret
/// although the file names one.
record WantedUser(
        Place place,
        Optional<String> secret,
        String secretTrouble,
        Optional<Boolean> isSuper,
        Optional<Boolean> isEnabled,
        Optional<List<String>> roles,
        WantedPolicies policies) {
    /// Never shows the secret.
    @Override
    public String toString() {
        return "user at " + place;
    }
}
