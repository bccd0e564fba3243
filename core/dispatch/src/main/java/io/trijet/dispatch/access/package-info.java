// SPDX-License-Identifier: Apache-2.0
/// Authentication and authorization of clients' requests at the point where they enter the node. Start with
/// `AccessControl`. Depends only on the request and the users in the state, not on handlers or routes.
@NullMarked
package io.trijet.dispatch.access;

import org.jspecify.annotations.NullMarked;
