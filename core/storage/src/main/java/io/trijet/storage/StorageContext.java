// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// The parts of the environment that one shard's storage uses. `disk` is the shard's own directory
/// (`DataDirectory.shard`), and `lane` owns all storage state.
///
/// Whatever can be closed runs in a scope of its own (`withOwnScope`). Closing that also drops the completions of
/// fsyncs and deletions, so none of them finds its files closed.
public record StorageContext(Disk disk, Scope lane, Clock clock, Meter meter, Tuning tuning) {
    /// Creates a context with a new scope on `lane`.
    public StorageContext(Disk disk, Lane lane, Clock clock, Meter meter, Tuning tuning) {
        this(disk, Scope.on(lane), clock, meter, tuning);
    }

    /// Creates a context with the standard tuning.
    public StorageContext(Disk disk, Lane lane, Clock clock, Meter meter) {
        this(disk, lane, clock, meter, Tuning.STANDARD);
    }

    /// Returns this context with a new scope, which closes with the present one at the latest.
    public StorageContext withOwnScope() {
        return new StorageContext(disk, Scope.on(lane), clock, meter, tuning);
    }

    public int tuned(Tunable tunable) {
        return tuning.get(tunable);
    }
}
