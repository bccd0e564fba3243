// SPDX-License-Identifier: Apache-2.0
/// POP: consumers take messages from any queue and acknowledge each one, and the broker tracks the deliveries.
///
/// Start with `PopHandler`, which serves pops and holds long polls. `PopSource` searches in bounded steps,
/// `WaitingPops` schedules them, `PopBatch` collects a pop's messages, `PopAnswers` logs and sends them, and
/// `AckHandler` receives their acknowledgements. Deliveries are broker state (`shard.state.Delivery`): no response is
/// sent before they are committed, so the next leader knows them too.
@NullMarked
package io.trijet.broker.pop;

import org.jspecify.annotations.NullMarked;
