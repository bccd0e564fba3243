// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.Disk;
import io.trijet.environment.Environment;
import io.trijet.replication.CheckpointSource;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Membership;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.Sites;
import io.trijet.replication.WantedVoters;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.LeaderCounts;
import io.trijet.storage.Log;
import io.trijet.storage.kept.KeptExchange;

/// Dependencies of the replication of one shard.
///
/// `memory` is a separate directory for what a member must never forget (its term and vote). `leaderCounts` shows a
/// leader whether its node leads too many shards. `level`, `voters` and `sites` belong to the node and are shared by
/// all its shards.
public record ReplicationParts(
        String shard,
        ReplicationConfig config,
        Membership membership,
        Log log,
        Environment environment,
        FailureDetector detector,
        Disk memory,
        CheckpointSource checkpoints,
        KeptExchange kept,
        LeaderCounts leaderCounts,
        FeatureLevel level,
        WantedVoters voters,
        Sites sites) {}
