// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateSizes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The records that one call of `EditPlanner` has planned so far, and the state after them.
final class PlanDraft {
    private final List<StateChange> records = new ArrayList<>();
    private final List<StateChange> events = new ArrayList<>();
    private final Map<String, Difference> differences = new HashMap<>();
    private BrokerState state;
    private long aclBytes;

    PlanDraft(BrokerState state) {
        this.state = state;
    }

    BrokerState state() {
        return state;
    }

    Catalog catalog() {
        return state.catalog();
    }

    /// Returns the heap size of the policies in the planned records, once a replica has decoded them.
    long aclBytes() {
        return aclBytes;
    }

    void append(StateChange record) {
        if (record instanceof StateChange.AclPut(var acl)) aclBytes += StateSizes.acl(acl);
        append(List.of(record), record);
    }

    /// Adds records to the plan. The operator's event history shows them as a single entry, `event`.
    void append(List<StateChange> more, StateChange event) {
        appendWithoutEvent(more);
        events.add(event);
    }

    void appendWithoutEvent(List<StateChange> more) {
        for (var record : more) state = state.after(record);
        records.addAll(more);
    }

    void describe(Difference difference) {
        differences.put(difference.resource(), difference);
    }

    EditPlan.Accepted finish(List<Edit> edits) {
        var ordered = edits.stream()
                .map(Edit::resource)
                .distinct()
                .map(differences::get)
                .filter(Objects::nonNull);
        return new EditPlan.Accepted(List.copyOf(records), List.copyOf(events), ordered.toList());
    }
}
