// SPDX-License-Identifier: Apache-2.0
/// Authentication and authorization of clients' requests, where they enter the node. Start with `AccessControl`.
/// Knows no handler and no route: only the request and the users in the state.
@NullMarked
package io.trijet.shard.access;

import org.jspecify.annotations.NullMarked;
