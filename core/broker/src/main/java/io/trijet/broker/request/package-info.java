// SPDX-License-Identifier: Apache-2.0
/// Processes the requests for one shard: dispatches them to their handlers, forwards them, or lets them wait for a
/// leader. Start with `RequestProcessor`. Depends on no particular handler.
@NullMarked
package io.trijet.broker.request;

import org.jspecify.annotations.NullMarked;
