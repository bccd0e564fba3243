// SPDX-License-Identifier: Apache-2.0
/// A blocking client of RocketMQ's remoting protocol, for programs that ask one thing at a time.
/// Start with `RemotingClient`; `CallerIdentity` signs its requests. Knows no HTTP.
@NullMarked
package io.trijet.api.remoting;

import org.jspecify.annotations.NullMarked;
