// SPDX-License-Identifier: Apache-2.0
/// The contract between requests and their handlers. Start with `ArrivedRequest`, `RequestHandler` and `Exchange`,
/// by which a handler answers. Knows no particular handler.
@NullMarked
package io.trijet.shard.request;

import org.jspecify.annotations.NullMarked;
