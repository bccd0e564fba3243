// SPDX-License-Identifier: Apache-2.0
/// The operator's command line: an external client that talks to the lab and to nodes over HTTP, and to brokers over
/// the remoting protocol. Start with `Main`, then `cli` (one class for each command) and `wire` (requests to brokers).
/// `broker` and `server` cannot be imported here.
@NullMarked
package io.trijet.tools;

import org.jspecify.annotations.NullMarked;
