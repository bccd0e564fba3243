// SPDX-License-Identifier: Apache-2.0
/// Accounting of the messages that each consumer group has yet to consume, and of those that were dropped.
@NullMarked
package io.trijet.shard.account;

import org.jspecify.annotations.NullMarked;
