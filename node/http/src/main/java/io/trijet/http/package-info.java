// SPDX-License-Identifier: Apache-2.0
/// The common parts of the node's and the lab's HTTP servers, independent of their routes.
///
/// Start with `HttpConnections`, which bounds how long a peer may hold a connection, and `AccessRule`, which decides
/// who may call: `RequestSource` detects cross-site browser requests, `Callers` detects local callers, and
/// `AccessToken` checks a caller's token.
@NullMarked
package io.trijet.http;

import org.jspecify.annotations.NullMarked;
