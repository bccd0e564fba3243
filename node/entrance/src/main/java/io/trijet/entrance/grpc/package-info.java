// SPDX-License-Identifier: Apache-2.0
/// The port for RocketMQ's version 5 clients: gRPC on Netty's HTTP/2, with TLS, size limits and timeouts.
///
/// Start with `GrpcPort` and `GrpcCall`. This package does not interpret calls: requests go to a `CallService` of the
/// module `session` as bytes, and responses come back as protobuf messages.
@NullMarked
package io.trijet.entrance.grpc;

import org.jspecify.annotations.NullMarked;
