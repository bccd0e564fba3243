// SPDX-License-Identifier: Apache-2.0
/// Lets an operator change which nodes the cluster has, and which of them vote: `ClusterMembers`, by
/// `NodeListRule`. What then happens in each shard is `replication.election.VoterChange`. New nodes may ask for the
/// same themselves: `ClusterJoining` there, `JoinRequests` here. The first shard's leader goes on without an operator:
/// `CopyRepair`, `Departures`, `DiskBalance`, `NewShards`. It knows the nodes' disks by `DiskExchange`.
@NullMarked
package io.trijet.broker.member;

import org.jspecify.annotations.NullMarked;
