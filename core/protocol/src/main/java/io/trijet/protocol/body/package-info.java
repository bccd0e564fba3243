// SPDX-License-Identifier: Apache-2.0
/// The JSON bodies of requests and responses, one record each, with the name of RocketMQ's class.
/// Start with `JsonBody`: each can be encoded; those that clients send or tools read can be decoded too.
/// Nothing here knows the frames that carry them.
@NullMarked
package io.trijet.protocol.body;

import org.jspecify.annotations.NullMarked;
