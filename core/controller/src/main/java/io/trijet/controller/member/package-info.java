// SPDX-License-Identifier: Apache-2.0
/// Membership changes. An operator changes the cluster's nodes and voters through `ClusterMembers`, validated by
/// `NodeListRule`; `replication.election.VoterChange` then applies the change in each shard. New nodes may request to
/// join: `ClusterJoining` runs on the new node, `JoinRequests` on the members. The first shard's leader also acts
/// without an operator: `ReplicaRepair`, `NodeRemovals`, `DiskBalance`, `NewShards`. It learns the nodes' disk usage
/// from `DiskExchange`.
@NullMarked
package io.trijet.controller.member;

import org.jspecify.annotations.NullMarked;
