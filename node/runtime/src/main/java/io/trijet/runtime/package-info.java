// SPDX-License-Identifier: Apache-2.0
/// Implements the interfaces of `environment` for production: clock, event loops, files,
/// and the network between members. Nothing here knows messages or replication.
///
/// Start with `EventLoops` and `EventLoopPass`: a lane is a Netty event loop that also owns its connections,
/// and everything collected in one pass of the loop is sent at its end. Then read `FileDisk` and `TcpNetwork`
/// (`MemberConnection`, `Handshake`, `SocketWriter`). `BlockedLoopDetector` detects a hanging loop.
@NullMarked
package io.trijet.runtime;

import org.jspecify.annotations.NullMarked;
