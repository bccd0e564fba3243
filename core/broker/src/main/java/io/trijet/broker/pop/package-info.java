// SPDX-License-Identifier: Apache-2.0
/// POP: consumers take messages from any queue and acknowledge each one, and the broker keeps account.
///
/// Start with `PopHandler`, which serves pops and lets them wait. `PopSource` searches in bounded steps, `WaitingPops`
/// schedules them, `PopBatch` gathers what one gets, `AckHandler` hears what became of it.
/// What was given out is broker state (`shard.state.Delivery`):
/// nothing is answered before it is safe, so whoever leads next knows it, too.
@NullMarked
package io.trijet.broker.pop;

import org.jspecify.annotations.NullMarked;
