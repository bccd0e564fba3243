// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.cluster.config.AddedShard;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.forming.InitialMembers;
import io.trijet.environment.Environment;
import io.trijet.replication.Membership;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.DataDirectory.Identity;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;

/// The data directory of a node: formats it, claims it for a process, and prepares it for shards that were added to the
/// cluster later.
public final class NodeDirectory {
    private final NodeConfig config;
    private final Environment environment;

    /// The initial contents of a new data directory's shards, such as a restored backup.
    public interface Contents {
        /// Writes the contents durably. The logs are already formatted, and may hold data from an interrupted
        /// attempt.
        void write() throws IOException;
    }

    public NodeDirectory(NodeConfig config, Environment environment) {
        this.config = config;
        this.environment = environment;
    }

    /// Formats an empty directory, writes `contents` into it, and returns its directory id.
    public String format(Contents contents) throws IOException {
        DataDirectory.checkUnformatted(environment.disk());
        formatLogsFrom(0);
        contents.write();
        // Write the identity last, so that an interrupted format can be repeated.
        long directoryId = environment.randomness().nextLong();
        DataDirectory.format(environment.disk(), identity(directoryId));
        return InitialMembers.directoryId(directoryId);
    }

    private void formatLogsFrom(int first) throws IOException {
        for (int number = first; number < config.shards().size(); number++)
            formatLog(config.shards().get(number), number);
    }

    private void formatLog(String shard, int number) throws IOException {
        var context = new StorageContext(
                DataDirectory.shard(environment.disk(), number),
                environment.lanes().apply(shard),
                environment.clock(),
                environment.meter());
        CommitLog.format(
                context,
                new LogIdentity(config.clusterId(), shard),
                config.settings().storage());
    }

    private Identity identity(long directoryId) {
        return new Identity(
                config.clusterId(),
                config.self().name(),
                directoryId,
                config.mode().name().toLowerCase(Locale.ROOT),
                config.settings().storage().segmentBytes(),
                config.shards());
    }

    /// Claims the directory for this process, and formats the logs of any new shards. A shard is recorded in the
    /// directory's identity only after that, so a recorded shard without a log indicates data loss.
    public Identity claim() throws IOException {
        var added = config.nodes().list().added().stream().map(AddedShard::name).toList();
        var found = DataDirectory.take(
                environment.disk(), identity(0), added, config.self().name());
        int count = Math.max(1, found.shards().size());
        if (count < config.shards().size()) {
            formatLogsFrom(count);
            DataDirectory.grow(environment.disk(), found, config.shards());
        }
        return found;
    }

    /// Formats the log of a shard that is added while the node runs, and then records the shard in the directory's
    /// identity.
    void add(String shard, int number) throws IOException {
        var found = DataDirectory.identity(environment.disk())
                .orElseThrow(() -> new IOException("the data directory is no longer formatted"));
        formatLog(shard, number);
        var before = config.shards().subList(0, number);
        DataDirectory.grow(
                environment.disk(),
                found,
                Stream.concat(before.stream(), Stream.of(shard)).toList());
    }

    /// Returns the membership of one shard. For a shard that was added later, the first shard must already be open.
    Membership members(int number, Membership ofCluster) throws IOException {
        var leader = config.preferredLeaderOf(number);
        boolean isAdded =
                number >= config.shards().size() || config.added().of(number).isPresent();
        if (!isAdded) return ofCluster.ledBy(leader);
        var memory = DataDirectory.shard(environment.disk(), 0).directory("replication");
        return ofCluster.forAddedShard(ReplicationFactory.directoryId(memory, ofCluster.directoryId()), leader);
    }
}
