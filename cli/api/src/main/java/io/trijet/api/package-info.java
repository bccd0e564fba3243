// SPDX-License-Identifier: Apache-2.0
/// The HTTP API of nodes and lab as all programs of this project call it. Knows no command line and no server.
///
/// Start with `ApiClient`, which asks, with a deadline for each answer.
/// `ApiAccess` has its credentials, and `ApiTls` decides whose certificates it trusts.
@NullMarked
package io.trijet.api;

import org.jspecify.annotations.NullMarked;
