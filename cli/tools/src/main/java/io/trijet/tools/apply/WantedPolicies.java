// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import java.util.List;
import java.util.Optional;

/// The desired policies of a user or role, from a file. Empty fields stay unchanged.
record WantedPolicies(Optional<List<PolicyEntry>> custom, Optional<List<PolicyEntry>> defaults) {
    /// Returns the desired ACL. A policy list that the file omits is taken from the current ACL, `before`.
    Acl after(Acl before) {
        return new Acl(before.user(), custom.orElse(before.custom()), defaults.orElse(before.defaults()));
    }
}
