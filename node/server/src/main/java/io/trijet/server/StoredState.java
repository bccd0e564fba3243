// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.config.ConfigException;
import io.trijet.runtime.FileDisk;
import io.trijet.shard.state.StateSize;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.index.Checkpoints;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The heap that the replicated state in a data directory needs, found without loading the state.
final class StoredState {
    /// The approximate maximum ratio of the state's heap size to the size of its checkpoint.
    private static final int MAX_EXPANSION = 8;

    private StoredState() {}

    /// Throws `ConfigException` with the required heap size if the checkpoints cannot be loaded into `heapBytes`.
    static void requireLoadable(Path data, long heapBytes) throws IOException, ConfigException {
        var checkpoints = checkpoints(data);
        long atMost = MAX_EXPANSION
                * checkpoints.stream().mapToLong(MemorySegment::byteSize).sum();
        if (new StateSize(atMost, atMost).canBeLoaded(heapBytes)) return;
        var size = size(checkpoints);
        if (!size.canBeLoaded(heapBytes)) throw new ConfigException(size.advice());
    }

    /// Returns the heap size (`-Xmx`) needed to load the checkpoints. If the last run stopped because its state
    /// outgrew the heap, the result is at least the size that its failure message recommended.
    static long heapMebibytes(Path data) throws IOException {
        long asked = StateSize.advisedMebibytes(
                LastFailure.in(data).map(LastFailure::reason).orElse(""));
        return Math.max(asked, StateSize.heapMebibytes(size(checkpoints(data)).bytes()));
    }

    private static StateSize size(List<MemorySegment> checkpoints) {
        return checkpoints.stream().map(StateSize::of).reduce(StateSize.NONE, StateSize::plus);
    }

    private static List<MemorySegment> checkpoints(Path data) throws IOException {
        var found = new ArrayList<MemorySegment>();
        if (!Files.isDirectory(data)) return found;
        try (var disk = FileDisk.readOnly(data)) {
            for (int shard = 0; DataDirectory.hasShard(disk, shard); shard++)
                Checkpoints.latestIn(DataDirectory.shard(disk, shard)).ifPresent(found::add);
        }
        return found;
    }
}
