// SPDX-License-Identifier: Apache-2.0
/// The client side of the HTTP API of nodes and the lab, shared by all programs of this project. Independent of command
/// lines and servers.
///
/// Start with `ApiClient`, which sends requests with a deadline for each response. `ApiAccess` holds its credentials,
/// and `ApiTls` decides which certificates it trusts.
@NullMarked
package io.trijet.api;

import org.jspecify.annotations.NullMarked;
