// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.shard.state.StateChange;
import java.util.List;

/// The result of planning a list of edits.
sealed interface EditPlan {
    /// The maximum response size, which keeps a response within the JSON parser's limit on the number of values.
    int MAX_RESPONSE_BYTES = 1 << 20;

    /// A valid plan. `records` must be appended in order, and each prefix of them leaves a valid state. `events`
    /// are the entries for the operator's event history. `differences` describes the change of each edited
    /// resource; that of a user or role only in a preview, or if it has an expected state.
    record Accepted(List<StateChange> records, List<StateChange> events, List<Difference> differences)
            implements EditPlan {}

    record Rejected(EditRejection rejection) implements EditPlan {}
}
