// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;

/// The parts of the environment that one shard's storage uses. `disk` is the shard's own directory
/// (`DataDirectory.shard`), and `lane` owns all storage state.
public record StorageContext(Disk disk, Lane lane, Clock clock, Meter meter, Tuning tuning) {
    /// Creates a context with the standard tuning.
    public StorageContext(Disk disk, Lane lane, Clock clock, Meter meter) {
        this(disk, lane, clock, meter, Tuning.STANDARD);
    }

    public int tuned(Tunable tunable) {
        return tuning.get(tunable);
    }
}
