// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import java.util.List;
import java.util.Optional;

/// What a file says of the policies of a user or role. What is empty stays as it is.
record WantedPolicies(Optional<List<PolicyEntry>> custom, Optional<List<PolicyEntry>> defaults) {
    /// All of them, where there were `before`.
    Acl after(Acl before) {
        return new Acl(before.user(), custom.orElse(before.custom()), defaults.orElse(before.defaults()));
    }
}
