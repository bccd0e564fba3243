// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.shard.state.StateChange;
import java.util.List;
import java.util.Optional;

/// Plans the edits of dynamic settings and quotas in their order, with at most one record each.
record SettingEdits(EditContext context, PlanDraft draft) {
    Optional<EditRejection> plan(List<Edit.AlterSettings> edits) {
        return Rejections.first(
                edits, edit -> SettingRules.levelFault(context.level()).or(() -> alter(edit)));
    }

    private Optional<EditRejection> alter(Edit.AlterSettings edit) {
        var table = draft.catalog().settings();
        var scope = edit.scope();
        SettingsChange change;
        try {
            change = new SettingRules(context.config(), context.level()).checked(table, scope, edit.change());
        } catch (IllegalArgumentException e) {
            return Optional.of(Rejections.invalid(String.valueOf(e.getMessage())));
        }
        var after = SettingRules.after(table, scope, change);
        if (!after.equals(table.of(scope)))
            draft.append(new StateChange.SettingsChanged(
                    table.version() + 1, scope.toString(), change.set(), change.removed()));
        draft.describe(new Difference.OfValues(
                edit.resource(), context.state().catalog().settings().of(scope), after));
        return Optional.empty();
    }
}
