// SPDX-License-Identifier: Apache-2.0
/// Transactional messages: `HalfMessages` defines how one is stored in the log, and `PendingTransactions` indexes the
/// undecided ones (docs/decisions/0044). The `broker` module decides them and checks back with producers.
@NullMarked
package io.trijet.shard.transaction;

import org.jspecify.annotations.NullMarked;
