// SPDX-License-Identifier: Apache-2.0
/// The node as a process: the main class, configuration, and a `BrokerNode` with real files, sockets and event loops.
///
/// Start with `Main`, then `config`, then `Node`, which starts and stops everything in order.
/// `ParentProcess` is the parent of `server --watchdog`. `real` implements the interfaces of `environment`,
/// `remoting` and `grpc` serve RocketMQ's clients, `http` operators and monitoring, `metrics` exports metrics.
/// The commands ask running nodes through `nodes`. No other package of this module imports this one.
@NullMarked
package io.trijet.server;

import org.jspecify.annotations.NullMarked;
