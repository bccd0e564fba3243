// SPDX-License-Identifier: Apache-2.0
/// The port of RocketMQ's version 5 clients, which speak gRPC.
///
/// Start with `GrpcPort` and `MessagingCalls`, which takes each call. The classes beside it make it one or more
/// requests of the remoting protocol and ask the broker (`BrokerCalls`), as if a remoting client had sent them.
/// So forwarding, permissions and limits are the same for both kinds of clients, and no handler is imported here.
/// The messages on the wire are in the module `grpc`.
@NullMarked
package io.trijet.entrance.grpc;

import org.jspecify.annotations.NullMarked;
