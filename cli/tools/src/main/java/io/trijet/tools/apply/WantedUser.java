// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import java.util.List;
import java.util.Optional;

/// The desired state of a user, from a file. Empty fields stay unchanged. `secretError` says why there is no secret
/// although the file references one.
record WantedUser(
        Place place,
        Optional<String> secret,
        String secretError,
        Optional<Boolean> isSuper,
        Optional<Boolean> isEnabled,
        Optional<List<String>> roles,
        WantedPolicies policies) {
    /// Returns a description that omits the secret.
    @Override
    public String toString() {
        return "user at " + place;
    }
}
