// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.SettingScope;
import io.trijet.simulation.checker.QueueId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// An operator previews and then lowers `retention-size`: first for one node, which must delete nothing and cause a
/// warning, then for the cluster, which must delete what the preview has counted.
final class RetentionPreview {
    private static final String SHARD = SimulatedCluster.SHARD;

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final SettingsChange change;

    RetentionPreview(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "retention");
        var size = Long.toString(2 * stage.cluster.plan().segmentBytes());
        change = new SettingsChange(new TreeMap<>(Map.of(ConfigurationFiles.RETENTION_SIZE, size)), List.of());
    }

    /// Runs the previews and changes. `queue` must span several segments, and hold the log's only messages without
    /// a retention of their own.
    void run(QueueId queue) {
        if (stage.cluster.members().size() > 1) {
            var node = stage.any(stage.cluster.members());
            var scope = new SettingScope(SettingScope.Kind.NODE, node.id().name());
            stage.expect("one node's retention deletes nothing", preview(scope), 0L);
            apply(scope);
            stage.await(
                    "nodes warn of differing retention",
                    () -> node.broker().orElseThrow().warnings().stream()
                            .anyMatch(warning -> warning.contains(ConfigurationFiles.RETENTION_SIZE)));
        }
        long count = preview(SettingScope.CLUSTER);
        apply(SettingScope.CLUSTER);
        stage.await("what a preview has counted is deleted", () -> client.minOffset(queue) >= Math.max(1, count));
        // The change itself may begin a segment, so that one more is deleted.
        long deletedCount = client.minOffset(queue);
        stage.require(
                "a preview counts what is deleted",
                deletedCount <= count + BlockingClient.FILLERS_PER_SEGMENT,
                deletedCount + " deleted messages instead of " + count);
    }

    private long preview(SettingScope scope) {
        var retention = stage.leader(SHARD).broker().orElseThrow().retention();
        var forecast = retention.forecasts().of(SHARD).orElseThrow();
        return stage.<Long>result(then -> forecast.count(retention.after(scope, change), then::accept));
    }

    private void apply(SettingScope scope) {
        client.succeed(
                SHARD,
                ClientRequests.of(RequestCode.CHANGE_SETTINGS, Fields.of("scope", scope.toString()), change.encode()));
    }
}
