// SPDX-License-Identifier: Apache-2.0
/// Serves RocketMQ's version 5 clients: their sessions, routes, sends, receives and renewals.
///
/// Start with `MessagingService`. It takes the requests of a call as bytes and returns protobuf messages, so the gRPC
/// port and the simulator drive the same code. Everything here runs on one lane, uses the broker's clock, and calls the
/// broker with typed requests (`BrokerRequests`), which are admitted, throttled and forwarded like those of remoting
/// clients.
@NullMarked
package io.trijet.session;

import org.jspecify.annotations.NullMarked;
