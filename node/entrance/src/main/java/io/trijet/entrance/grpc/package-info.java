// SPDX-License-Identifier: Apache-2.0
/// The port of RocketMQ's version 5 clients: gRPC on Netty's HTTP/2, with TLS and the limits in bytes and time.
///
/// Start with `GrpcPort` and `GrpcCall`. Nothing here knows what a call means: its requests go to a `CallService` of
/// the module `session` as bytes, and its responses come back as protobuf messages.
@NullMarked
package io.trijet.entrance.grpc;

import org.jspecify.annotations.NullMarked;
