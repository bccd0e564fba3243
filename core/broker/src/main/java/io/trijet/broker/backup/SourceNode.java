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
    /// Returns the node's address for use in messages.
    String address();

    Cluster cluster() throws IOException;

    ConfirmedEnd confirmedEnd(String shard) throws IOException;

    /// Returns the available part of the shard's log. `end` is the backup's current end position.
    Extent extent(String shard, long end) throws IOException;

    /// Reads complete records starting at `from`. Returns zero bytes if this node has no committed record there,
    /// and empty if retention has deleted the records.
    Optional<MemorySegment> records(String shard, long from) throws IOException;

    /// Fetches the next chunk of the messages retained beyond the commit log. Reports completion (`Whole`) only
    /// once all such messages in the requested range have been fetched.
    KeptFetchResponse kept(String shard, KeptFetchRequest request) throws IOException;

    /// Returns the latest checkpoint, or empty if there is none yet.
    Optional<State> state(String shard) throws IOException;
}
