// SPDX-License-Identifier: Apache-2.0
/// Quotas: how much a user, a client or a topic may send and receive, enforced where a request enters the node. Start
/// with `Quotas`. Depends on no handler and no route.
@NullMarked
package io.trijet.dispatch.quota;

import org.jspecify.annotations.NullMarked;
