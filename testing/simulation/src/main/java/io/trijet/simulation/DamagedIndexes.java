// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedDisk;
import java.util.List;

/// Corrupts the queue and timer indexes of running nodes. Every node may be hit, also the only one, because an index
/// is rebuilt from the node's own log.
final class DamagedIndexes extends FaultSource {
    /// Makes even a short run write many index files, and read them.
    static final IndexConfig SMALL_FILES = new IndexConfig(16, 1 << 20);

    private static final List<String> DIRECTORIES = List.of("queues", "timers");

    /// Most files are never read again, so one fault strikes several.
    private static final int MAX_FILES = 6;

    DamagedIndexes(FaultSource source) {
        super(source);
    }

    void inject(SimulatedMember member) {
        var shard = "group-" + chance.nextInt(cluster.shards().size());
        if (!member.isServing() || !member.machine().disk().hasDirectory(shard)) return;
        for (var directory : DIRECTORIES) {
            var index = member.machine().disk().directory(shard).directory(directory);
            var names = index.names().stream()
                    .filter(name -> name.matches("[0-9]{20}"))
                    .toList();
            for (var name : names.reversed().subList(0, Math.min(MAX_FILES, names.size())))
                if (chance.nextBoolean()) damage(index, name);
            if (!names.isEmpty()) damage(index, names.get(chance.nextInt(names.size())));
        }
    }

    /// Damages any byte of the file; half of the time one in its last quarter, where there are only entries.
    private void damage(SimulatedDisk index, String name) {
        int size = index.bytes(name).length;
        if (size == 0) return;
        long offset = size - 1L - chance.nextInt(chance.nextBoolean() ? size : Math.ceilDiv(size, 4));
        if (chance.nextInt(8) == 0) index.makeUnreadable(name, offset);
        else index.rot(name, offset, chance.nextInt(8));
    }
}
