// SPDX-License-Identifier: Apache-2.0
/// The TCP server for RocketMQ's clients: sockets, frames, and the limits of a connection.
///
/// Start with `Listener`, `ClientPort` (a port that can be closed and reopened), `ClientChannel` (input),
/// `NettyConnection` (output), `ClientChannels` (limits for all connections of a loop) and `FairScheduler` (the order
/// in
/// which requests are handled). This package does not interpret frames, except to reject invalid ones
/// (`FrameRejections`).
@NullMarked
package io.trijet.entrance.remoting;

import org.jspecify.annotations.NullMarked;
