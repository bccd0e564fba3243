// SPDX-License-Identifier: Apache-2.0
/// Promotions in `async` and `sync`: an operator's new leader opens a term and fetches the tail that it misses.
/// Start with `TermTakeover`; `PromotionRule` and `PromiseRule` decide. Knows nothing of `raft`.
@NullMarked
package io.trijet.replication.promotion;

import org.jspecify.annotations.NullMarked;
