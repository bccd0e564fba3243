// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.CachedReads;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// An operator's slip: a stopped member is started with the configuration of an earlier cluster.
final class OutdatedConfig {
    private final SimulatedMember member;
    private final SimulatedNode machine;
    private final NodeConfig config;

    OutdatedConfig(SimulatedMember member) {
        this.member = member;
        machine = member.machine();
        config = member.config();
    }

    /// Starts a process with a configuration that it must reject, and stops it. Returns true if the error named the
    /// configuration as the cause.
    boolean isRejected(NodeConfig other) {
        var environment = machine.start();
        var errors = new ArrayList<String>();
        machine.lane(config.shards().getFirst()).run(() -> {
            try {
                var begun = CachedReads.blocking(() -> new BrokerNode(other, environment));
                member.ended(new IllegalStateException("started with an old configuration: " + begun.view()));
            } catch (IOException | NodeDied e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        });
        machine.kill();
        return errors.stream().anyMatch(why -> why.contains("configured for"));
    }

    /// Returns an outdated configuration with one member fewer.
    NodeConfig withoutOneMember() {
        var others = config.members().stream()
                .filter(each -> !each.node().equals(member.id()))
                .toList();
        var gone = others.getLast();
        return with(config.members().stream().filter(each -> !each.equals(gone)).toList(), config.shards());
    }

    /// Returns an outdated configuration with one shard fewer or, if there is only one shard, with a different name
    /// for it.
    NodeConfig withoutOneShard() {
        var shards = config.shards();
        return with(config.members(), shards.size() > 1 ? shards.subList(0, shards.size() - 1) : List.of("broker-old"));
    }

    private NodeConfig with(List<NodeConfig.Member> members, List<String> shards) {
        return new NodeConfig(
                config.cluster(), config.clusterId(), member.id(), members, shards, config.mode(), config.settings());
    }
}
