// SPDX-License-Identifier: Apache-2.0
/// The contract between requests and their handlers. Start with `ArrivedRequest`, `RequestHandler` and `Exchange`,
/// through which a handler waits and responds. `WaitingRoom` holds a shard's open requests. Depends on no particular
/// handler.
@NullMarked
package io.trijet.shard.request;

import org.jspecify.annotations.NullMarked;
