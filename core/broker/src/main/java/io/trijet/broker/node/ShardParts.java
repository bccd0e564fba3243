// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.DerivedIndexes;
import io.trijet.shard.log.Checkpointer;
import io.trijet.shard.log.Indexer;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.storage.index.Checkpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// The parts that `ShardReplica` drives: those shared by features, and those that only it uses.
record ShardParts(
        ShardServices services,
        DerivedIndexes indexes,
        Indexer indexer,
        Checkpoints checkpoints,
        Checkpointer checkpointer,
        RequestHandlers handlers,
        List<Feature> features) {
    ShardParts {
        features = List.copyOf(features);
    }

    /// A disk operation whose failure is fatal.
    interface DiskWork {
        void run() throws IOException;
    }

    /// Runs a disk operation. An I/O error is rethrown unchecked, which stops the node.
    void orStop(DiskWork work) {
        try {
            work.run();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    UncheckedIOException failure(IOException why) {
        var context = services.context();
        return new UncheckedIOException(
                context.name() + " on " + context.config().self() + " cannot continue", why);
    }

    /// Closes the shard: first its scope, so that no task finds the files closed.
    void close() {
        services.context().lane().close();
        services.traffic().close();
        services.replication().close();
        indexes.close();
        services.storage().log().close();
    }
}
