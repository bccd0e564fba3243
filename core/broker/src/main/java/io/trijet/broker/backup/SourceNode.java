// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.broker.backup.ClusterSource.Cluster;
import io.trijet.broker.backup.ClusterSource.Extent;
import io.trijet.broker.backup.ClusterSource.State;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// One node as the source of a backup. An `IOException` says why it cannot respond now.
public interface SourceNode {
    /// For people.
    String address();

    Cluster cluster() throws IOException;

    ConfirmedEnd confirmedEnd(String shard) throws IOException;

    /// `end` is where the backup ends so far.
    Extent extent(String shard, long end) throws IOException;

    /// Whole records from `from` on, or no bytes if none is safe here; empty if retention has deleted them.
    Optional<MemorySegment> records(String shard, long from) throws IOException;

    /// `Whole` only if nothing more is kept below the position that was asked for.
    KeptFetchResponse kept(String shard, KeptFetchRequest ask) throws IOException;

    /// The youngest checkpoint; empty before the first.
    Optional<State> state(String shard) throws IOException;
}
