// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.controller.edit.SettingRules;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.BrokerState;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Walks over the dynamic keys, and has the controller check a change of each.
final class DynamicKeyLevelsTest {
    private static ScopedSettings checked(Key<?> key, int number) throws Exception {
        var level = FeatureLevel.open(new SimulatedDisk(new World(1)));
        level.raise(number);
        var node = ServerConfig.of(Configuration.of("", Map.of(), Map.of(), Map.of()), "c1")
                .node();
        var scopes = new TreeMap<String, SortedMap<String, String>>();
        scopes.put("cluster", new TreeMap<>(Map.of(key.name(), key.defaultText())));
        return new SettingRules(node, level)
                .checked(new BrokerState().catalog().settings(), new ScopedSettings(0, scopes));
    }

    @Test
    void every_dynamic_key_is_accepted_from_its_declared_level_on_and_rejected_below() throws Exception {
        for (var key : Keys.all()) {
            if (!key.isLive()) continue;
            int level = key.liveLevel().orElseThrow();

            assertThat(checked(key, level).scopes().get("cluster")).containsKey(key.name());
            assertThatThrownBy(() -> checked(key, level - 1))
                    .hasMessageStartingWith("changes of " + key + " need feature level " + level);
        }
    }
}
