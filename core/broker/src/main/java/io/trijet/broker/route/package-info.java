// SPDX-License-Identifier: Apache-2.0
/// The name server's part: which topics there are, and where their queues are served.
/// Start with `NameServer` and `BrokerRoutes`. Every node answers from its own view of the cluster,
/// so nothing here writes messages or moves a leader.
@NullMarked
package io.trijet.broker.route;

import org.jspecify.annotations.NullMarked;
