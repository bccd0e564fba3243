// SPDX-License-Identifier: Apache-2.0
/// Promotions in `async` and `sync`: the leader that an operator has chosen opens a term and fetches the tail that it
/// lacks. Start with `TermTakeover`; `PromotionRule` and `PromiseRule` decide. Independent of `raft`.
@NullMarked
package io.trijet.replication.promotion;

import org.jspecify.annotations.NullMarked;
