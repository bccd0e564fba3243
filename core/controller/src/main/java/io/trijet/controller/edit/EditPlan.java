// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.shard.state.StateChange;
import java.util.List;

/// The result of planning a list of edits.
sealed interface EditPlan {
    /// A valid plan. `records` must be appended in order, and each prefix of them leaves a valid state. `events`
    /// are the entries for the operator's event history. `differences` describes the change of each edited
    /// resource.
    record Accepted(List<StateChange> records, List<StateChange> events, List<Difference> differences)
            implements EditPlan {}

    record Rejected(EditRejection rejection) implements EditPlan {}
}
