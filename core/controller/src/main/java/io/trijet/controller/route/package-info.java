// SPDX-License-Identifier: Apache-2.0
/// The name server: which topics exist, and where their queues are served. Start with `NameServer` and `BrokerRoutes`.
/// Every node responds from its own view of the cluster, so nothing here writes messages or changes leadership.
@NullMarked
package io.trijet.controller.route;

import org.jspecify.annotations.NullMarked;
