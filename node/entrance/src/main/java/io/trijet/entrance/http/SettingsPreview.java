// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.DeletionPreview;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.cluster.retention.RetentionAgreement;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.name.SettingScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Computes what a change of settings would delete, without applying it. For virtual threads only.
final class SettingsPreview {
    private SettingsPreview() {}

    static DeletionPreview of(ClusterQueries cluster, String scopeText, SettingsChange change) {
        var node = cluster.node().requiredNode();
        var scope = SettingScope.parse(scopeText)
                .orElseThrow(() -> Problem.wrongParameter(
                        "invalid scope '" + scopeText + "'", "a scope has the form " + SettingScope.FORMS));
        // The digest is taken first, so that a change during the count causes a conflict.
        var expected = digest(cluster, new Edit.AlterSettings(scope, change));
        var retention = node.retention();
        var after = Problem.checked("GET /v1/config lists the keys", () -> retention.after(scope, change));
        var shortened = shortened(retention.agreement(), after);
        var shards = node.config().shards();
        var counts = new ArrayList<DeletionPreview.Count>();
        for (var shard : shards) {
            if (shortened.isEmpty() || !node.canQueryLocally(shard)) continue;
            retention
                    .forecasts()
                    .of(shard)
                    .flatMap(forecast -> cluster.node().deletedBy(forecast, after))
                    .ifPresent(messages -> counts.add(new DeletionPreview.Count(shard, messages)));
        }
        return new DeletionPreview(shortened, shards, counts, expected);
    }

    /// Returns a digest of the current settings in the edited scope, with which the leader can detect a change
    /// since the preview. Returns empty if the leader's version may not support this check.
    private static Optional<String> digest(ClusterQueries cluster, Edit.AlterSettings edit) {
        if (!cluster.supportsEdits()) return Optional.empty();
        var values = cluster.node().requiredNode().catalog().settings().of(edit.scope());
        var state = ExpectedState.of(List.of(new Difference.OfValues(edit.resource(), values, values)));
        return Optional.ofNullable(state.digests().get(edit.resource()));
    }

    private static List<DeletionPreview.Shortened> shortened(RetentionAgreement before, RetentionAgreement after) {
        var shortened = new ArrayList<DeletionPreview.Shortened>();
        for (var setting : ComparedSetting.values()) {
            long from = before.largest(setting);
            long to = after.largest(setting);
            if (!setting.isLargestUsed() || to >= from) continue;
            var fromText = from == RetentionAgreement.UNLIMITED ? "unlimited" : setting.format(from);
            shortened.add(new DeletionPreview.Shortened(setting.key(), fromText, setting.format(to)));
        }
        return shortened;
    }
}
