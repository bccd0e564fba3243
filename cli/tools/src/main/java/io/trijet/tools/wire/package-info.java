// SPDX-License-Identifier: Apache-2.0
/// Requests to brokers and name servers over RocketMQ's remoting protocol: for administration,
/// and for loading a broker at little cost to the machine that it shares with the load.
/// Start with `Requests` and `ClusterAdmin`. Knows no command.
@NullMarked
package io.trijet.tools.wire;

import org.jspecify.annotations.NullMarked;
