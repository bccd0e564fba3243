// SPDX-License-Identifier: Apache-2.0
/// RocketMQ's remoting protocol: encodes and decodes frames, requests and messages. No sockets and no broker logic.
///
/// Start with `Frame` and `FrameCodec`, then `Request` with the table of commands. Messages are in `message`, bodies in
/// `body`, their JSON in `json`. Comments name the corresponding classes of RocketMQ 5.5.0.
@NullMarked
package io.trijet.protocol;

import org.jspecify.annotations.NullMarked;
