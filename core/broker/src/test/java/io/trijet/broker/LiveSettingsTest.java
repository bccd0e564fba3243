// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.LiveSettings;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.SettingScope;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.site.SiteSettings;
import io.trijet.storage.StorageConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LiveSettingsTest {
    @Test
    void listeners_receive_each_usable_change_once_and_a_conflicting_one_is_ignored() {
        var live = new LiveSettings(
                NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC), new TestSettings());
        var received = new ArrayList<LiveSettings.Changes>();
        live.listen(received::add);
        var usable = new LiveSettings.Changes(Map.of(Limit.MAX_QUEUES_PER_TOPIC.key(), "20"), Map.of());
        live.change(usable);
        live.change(usable);
        live.change(new LiveSettings.Changes(Map.of(Limit.MAX_QUEUES_PER_TOPIC.key(), "1"), Map.of()));

        assertThat(received).containsExactly(usable);
        assertThat(live.changes()).isEqualTo(usable);
        assertThat(live.now().limits().count(Limit.MAX_QUEUES_PER_TOPIC)).isEqualTo(20);
    }

    @Test
    void a_node_with_fixed_settings_rejects_a_change() {
        var world = ConsumerWorld.single();
        var change = new SettingsChange(new TreeMap<>(Map.of("retention", "5")), List.of());
        var answer = world.ask(
                world.leader(),
                world.connect(),
                RequestCode.CHANGE_SETTINGS,
                Fields.of("scope", "cluster"),
                change.encode());
        assertThat(answer.remark()).contains("cannot change settings");

        var removal = new SettingsChange(new TreeMap<>(), List.of("retention"));
        assertThatThrownBy(() -> world.leader().broker().retention().after(SettingScope.CLUSTER, removal))
                .hasMessageContaining("cannot change settings");
    }

    @Test
    void leader_zones_without_a_node_cause_a_warning_unless_a_node_is_down() {
        var world = ConsumerWorld.configured(
                ReplicationMode.RAFT,
                3,
                settings -> settings.with(new SiteSettings("east", false, Set.of("aest"), true, false)));
        var leader = world.leader();
        assertThat(leader.broker().warnings())
                .anyMatch(warning -> warning.contains("no node is in leader-zones [aest]"));

        world.node(leader == world.node(0) ? 1 : 0).kill();
        world.settle();
        assertThat(leader.broker().warnings()).noneMatch(warning -> warning.contains("leader-zones"));
    }
}
