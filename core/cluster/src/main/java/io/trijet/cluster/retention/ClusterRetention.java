// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.StoredSettings;
import io.trijet.cluster.retention.RetentionAgreement.NodeValues;
import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.SettingScope;
import io.trijet.storage.Retention;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// The cluster's retention as this node knows it. All code that deletes messages consults this, never the node's own
/// settings. One instance per node; readable from any thread, and updated by the first shard's lane.
///
/// Nodes report the values in their configuration files, and the first shard's leader records the reports in the
/// settings table, so that a node's values also apply while it is down. Values that an operator sets at runtime
/// override them for every node, and so take effect even while nodes are down.
public final class ClusterRetention {
    /// The scope in the settings table that holds each node's `FileSettings` by node name. Operators cannot address
    /// this scope.
    public static final String FILES_SCOPE = "files";

    private final NodeConfig config;
    private final StoredSettings.Source stored;
    private final FileSettings own;
    private final NodeReports reports;
    private final ClusterDisks disks;
    private final DeletionForecasts forecasts = new DeletionForecasts();
    /// A cache of the parsed values of `table`, because parsing one value evaluates a whole configuration.
    private final Map<Map.Entry<ComparedSetting, String>, Optional<Long>> parsed = new ConcurrentHashMap<>();

    private volatile StoredSettings table;
    private volatile RetentionAgreement agreement;

    public ClusterRetention(NodeConfig config, Clock clock, StoredSettings.Source stored) {
        this.config = config;
        this.stored = stored;
        own = FileSettings.of(config.live().first(), config.live().reader().archiveLocation());
        reports = new NodeReports(clock);
        disks = new ClusterDisks(config, reports);
        table = stored.settings();
        agreement = agreementWith(table);
        stored.listen(this::settingsChanged);
    }

    public RetentionAgreement agreement() {
        return agreement;
    }

    /// Returns the retention limits of every log: the longest time and the largest size configured on any node.
    public Retention.Limits limits() {
        return agreement.limits(config.settings().retention());
    }

    public ClusterDisks disks() {
        return disks;
    }

    public DeletionForecasts forecasts() {
        return forecasts;
    }

    /// Returns the cluster-wide retention settings that would result from this change. Throws
    /// `IllegalArgumentException` for an invalid key or value.
    public RetentionAgreement after(SettingScope scope, SettingsChange change) {
        var reader = config.live().reader();
        var removed = change.removed().stream().map(reader::key).toList();
        return agreementWith(table.after(scope.toString(), reader.checked(change.set()), removed));
    }

    /// Returns the problems that an operator should correct, each with its remedy.
    public List<String> warnings() {
        var now = agreement;
        var warnings = new ArrayList<>(now.differences());
        if (!reports.isStarting()) now.suspensionWarning().ifPresent(warnings::add);
        disks.warning().ifPresent(warnings::add);
        return warnings;
    }

    public NodeReport ownReport() {
        return new NodeReport(own, disks.own());
    }

    public void received(NodeId from, NodeReport report) {
        if (reports.put(from, report)) agreement = agreementWith(table);
    }

    /// Called once a second with the members that are down.
    public void observe(Collection<NodeId> down) {
        reports.observe(members(), down);
        agreement = agreementWith(table);
    }

    /// Compares the retention settings that the nodes report with those recorded in the log, `latest`. Returns the
    /// change that updates the log, or empty if they match.
    public Optional<SettingsChange> unrecorded(StoredSettings latest) {
        var recorded = latest.of(FILES_SCOPE);
        var changed = new TreeMap<String, String>();
        for (var node : members())
            reported(node)
                    .map(FileSettings::encode)
                    .filter(text -> !text.equals(recorded.get(node.name())))
                    .ifPresent(text -> changed.put(node.name(), text));
        var names = members().stream().map(NodeId::name).toList();
        var gone =
                recorded.keySet().stream().filter(name -> !names.contains(name)).toList();
        if (changed.isEmpty() && gone.isEmpty()) return Optional.empty();
        return Optional.of(new SettingsChange(changed, gone));
    }

    private void settingsChanged() {
        var shown = stored.settings();
        if (shown.equals(table)) return;
        table = shown;
        parsed.clear();
        agreement = agreementWith(shown);
    }

    private List<NodeId> members() {
        return config.members().stream().map(NodeConfig.Member::node).toList();
    }

    private RetentionAgreement agreementWith(StoredSettings settings) {
        SortedMap<NodeId, NodeValues> nodes = new TreeMap<>();
        nodes.put(config.self(), values(file(config.self(), settings), settings.changesOf(config.self())));
        for (var node : members()) {
            var file = file(node, settings);
            if (file.isPresent() || !reports.isLongAbsent(node))
                nodes.put(node, values(file, settings.changesOf(node)));
        }
        return new RetentionAgreement(nodes);
    }

    /// Returns the settings that the node's running process was started with, or empty without a recent report.
    private Optional<FileSettings> reported(NodeId node) {
        return node.equals(config.self())
                ? Optional.of(own)
                : reports.fresh(node).map(NodeReport::settings);
    }

    /// Returns the retention settings from a node's configuration file. If the values that the node reports differ
    /// from those recorded in the cluster's log, the larger ones apply. A shorter retention therefore takes effect
    /// only once it is recorded.
    private Optional<FileSettings> file(NodeId node, StoredSettings settings) {
        var recorded =
                Optional.ofNullable(settings.of(FILES_SCOPE).get(node.name())).flatMap(FileSettings::decode);
        var reported = reported(node);
        if (reported.isPresent()) return recorded.map(reported.get()::atLeast).or(() -> reported);
        return recorded.or(() -> reports.last(node).map(NodeReport::settings));
    }

    private NodeValues values(Optional<FileSettings> file, LiveSettings.Changes changes) {
        var values = new EnumMap<ComparedSetting, Long>(ComparedSetting.class);
        file.ifPresent(known -> values.putAll(known.values()));
        for (var setting : ComparedSetting.values()) {
            var text =
                    changes.node().getOrDefault(setting.key(), changes.cluster().get(setting.key()));
            if (text == null) continue;
            var value = parsed.computeIfAbsent(Map.entry(setting, text), _ -> setting.parse(text, config.live()));
            values.put(setting, value.orElse(RetentionAgreement.UNLIMITED));
        }
        return new NodeValues(values, file.map(FileSettings::archive));
    }
}
