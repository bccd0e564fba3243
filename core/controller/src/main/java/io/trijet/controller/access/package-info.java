// SPDX-License-Identifier: Apache-2.0
/// Administration of users and policies, which are in the replicated state. Start with `UserAdministration` and
/// `AclAdministration`. Requests are checked against them in `dispatch.access`, not here.
@NullMarked
package io.trijet.controller.access;

import org.jspecify.annotations.NullMarked;
