// SPDX-License-Identifier: Apache-2.0
/// Decides transactional messages: commit or rollback, and the check-back of producers.
///
/// Start with `Transactions`. A half message is an ordinary message of the half topic. The message that refers to
/// it decides it: the real message commits, one of the operation topic rolls back. `EndTransactionHandler` takes the
/// producers' decisions and `TransactionChecker` asks for the missing ones (docs/decisions/0044).
@NullMarked
package io.trijet.broker.transaction;

import org.jspecify.annotations.NullMarked;
