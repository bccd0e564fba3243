// SPDX-License-Identifier: Apache-2.0
/// A blocking client for RocketMQ's remoting protocol, for programs that send one request at a time. Start with
/// `RemotingClient`; `CallerIdentity` signs its requests. Independent of HTTP.
@NullMarked
package io.trijet.api.remoting;

import org.jspecify.annotations.NullMarked;
