// SPDX-License-Identifier: Apache-2.0
/// Serves RocketMQ's version 5 clients: their sessions, routes, sends, receives and renewals.
///
/// Start with `MessagingService`. It takes the requests of a call as bytes and returns protobuf messages, so the gRPC
/// port and the simulator drive the same code. Everything here runs on one lane, by the broker's clock, and asks the
/// broker with typed requests (`BrokerRequests`), which are admitted, limited and forwarded like those of remoting
/// clients.
@NullMarked
package io.trijet.session;

import org.jspecify.annotations.NullMarked;
