// SPDX-License-Identifier: Apache-2.0
/// What applications did and saw, by their own records: each send, each listener call, and when it happened.
///
/// Start with `ClientRole` (one producer or consumer group), `LedgerEntry` (one line of a process's ledger file) and
/// `ClientLedger` (all entries of a run, by message). `application` writes them, and `promise` judges them.
@NullMarked
package io.trijet.harness.ledger;

import org.jspecify.annotations.NullMarked;
