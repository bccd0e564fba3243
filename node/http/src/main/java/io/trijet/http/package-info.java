// SPDX-License-Identifier: Apache-2.0
/// The common parts of the HTTP servers of node and lab. They know no route of either.
///
/// Start with `HttpConnections`, which bounds how long a peer may hold a connection, and `AccessRule`,
/// which decides who may call: `RequestSource` recognises requests that a browser sends for another site,
/// `Callers` those of this machine, and `AccessToken` compares a caller's token.
@NullMarked
package io.trijet.http;

import org.jspecify.annotations.NullMarked;
