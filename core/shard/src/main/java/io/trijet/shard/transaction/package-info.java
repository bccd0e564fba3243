// SPDX-License-Identifier: Apache-2.0
/// Transactional messages: `HalfMessages` says how one stands in the log, `PendingTransactions` is the index of those
/// without a decision (docs/decisions/0044). The module `broker` decides them and asks producers.
@NullMarked
package io.trijet.shard.transaction;

import org.jspecify.annotations.NullMarked;
