// SPDX-License-Identifier: Apache-2.0
/// Simple clients for RocketMQ's remoting protocol. Start with `RemotingClient`, which sends one request at a time;
/// `PipelinedClient` has many in flight, and `CallerIdentity` signs the requests of both. Independent of HTTP.
@NullMarked
package io.trijet.api.remoting;

import org.jspecify.annotations.NullMarked;
