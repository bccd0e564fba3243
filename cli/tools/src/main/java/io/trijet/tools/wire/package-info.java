// SPDX-License-Identifier: Apache-2.0
/// Requests to brokers and name servers over RocketMQ's remoting protocol: for administration, and for generating load
/// with little overhead on a machine shared with the broker. Start with `Requests` and `ClusterAdmin`. Independent of
/// the commands.
@NullMarked
package io.trijet.tools.wire;

import org.jspecify.annotations.NullMarked;
