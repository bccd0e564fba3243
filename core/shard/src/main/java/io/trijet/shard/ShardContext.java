// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.Clock;
import io.trijet.environment.Environment;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Meter;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// Identity of one shard, and the environment and lane that it runs in.
///
/// `name` is the broker name on the wire, `number` the shard's index in the cluster. The first shard also holds the
/// cluster-wide state. `lane` is the shard's scope: nothing that was given to it runs after the shard has closed.
public record ShardContext(NodeConfig config, String name, int number, Environment environment, Scope lane) {
    public boolean isFirst() {
        return number == 0;
    }

    /// Returns the address stored in messages and their ids, which tools use to look the messages up.
    public Address storeHost() {
        return config.publicAddress().flatMap(one -> one.storeHostOf(number)).orElse(config.addressOf(number));
    }

    /// Returns whether the member is assigned a replica of this shard.
    public boolean hasReplicaOn(NodeId member) {
        return config.nodes().hasReplica(number, member);
    }

    public Clock clock() {
        return environment.clock();
    }

    public Meter meter() {
        return environment.meter();
    }

    public MemoryBudget memory() {
        return environment.memory();
    }

    /// Returns this shard's account for the holder: see `MemoryBudget.open`.
    public MemoryAccount account(MemoryHolder holder) {
        return memory().open(holder, number, config.shards().size());
    }

    public Tuning tuning() {
        return environment.tuning();
    }

    public int tuned(Tunable tunable) {
        return tuning().get(tunable);
    }

    /// Runs `task` on the shard's lane after a delay of `nanos`.
    public Lane.Timer after(long nanos, Runnable task) {
        return lane.at(clock().nanos() + nanos, task);
    }
}
