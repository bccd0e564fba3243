// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterEditor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Applies the edits of settings and quotas in one run of a plan. A plan edits a scope in several steps, so each
/// step expects the values that the previous one left.
final class SettingsWriter {
    private final ClusterEditor editor;
    private final SortedMap<String, SortedMap<String, String>> valuesByScope;

    SettingsWriter(ClusterEditor editor, SortedMap<String, SortedMap<String, String>> before) {
        this.editor = editor;
        valuesByScope = new TreeMap<>(before);
    }

    /// Applies the edits, of which there must be at most one per scope. The values must be in the cluster's
    /// canonical form.
    void apply(List<Edit.AlterSettings> edits) throws Failure {
        var differences = new ArrayList<Difference>();
        for (var edit : edits) {
            var scope = edit.scope().toString();
            var before = valuesByScope.getOrDefault(scope, Collections.emptySortedMap());
            var after = new TreeMap<>(before);
            edit.change().removed().forEach(after::remove);
            after.putAll(edit.change().set());
            valuesByScope.put(scope, after);
            differences.add(new Difference.OfValues(edit.resource(), before, after));
        }
        editor.apply(edits, ExpectedState.of(differences));
    }
}
