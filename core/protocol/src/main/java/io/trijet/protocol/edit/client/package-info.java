// SPDX-License-Identifier: Apache-2.0
/// The client that commands and the mirror use to send edits. Start with `EditClient`. The `Legacy` classes carry out
/// edits with RocketMQ's requests, for clusters that do not accept them.
@NullMarked
package io.trijet.protocol.edit.client;

import org.jspecify.annotations.NullMarked;
