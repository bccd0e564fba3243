// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk;
import io.trijet.environment.Lane;
import io.trijet.environment.Meter;

/// The parts of the environment that one shard's storage uses. `disk` is the shard's own directory
/// (`DataDirectory.shard`), `lane` owns everything here.
public record StorageContext(Disk disk, Lane lane, Clock clock, Meter meter) {}
