// SPDX-License-Identifier: Apache-2.0
/// The JSON bodies of requests and responses, one record each, with the name of RocketMQ's class. Start with
/// `JsonBody`: every body can be encoded; those that clients send or tools read can be decoded too. Independent of the
/// frames that carry them.
@NullMarked
package io.trijet.protocol.body;

import org.jspecify.annotations.NullMarked;
