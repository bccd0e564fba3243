// SPDX-License-Identifier: Apache-2.0
/// Raft's leader election and commit rule for one member, as a pure state machine: events in, effects out. No
/// clock, disk, network, threads or other Trijet module. It knows log positions, never their content.
///
/// Start with `Consensus` (the entry point) and its types `Event`, `Effect`, `RaftMessage` and `RaftRole`. Internally,
/// `RaftMember` holds the state common to all roles, and its `RoleState` holds the state of the current role:
/// `Follower`, `Candidate` or `Leader` (with `ReadIndexQueue` and `LeadershipTransfer`). `VoteHandler` responds to
/// candidates. Decisions are pure rules: `VoteRule`, `VotingConfiguration`, `Quorum`, `TermHistory`, `PreferredLeader`.
/// The driver's rules for snapshots and restored disks are here too, so that the explorer checks them together with the
/// core: `SnapshotRule`, `KnownConfigurations`, `RollbackRule`.
///
/// The driver (`replication.mode.RaftDriver`) replicates and repairs logs, sends heartbeats, and decides which members
/// count toward a quorum: a voter whose disk may have lost data does not.
///
/// The scripts in `src/test/resources/interactions` replay figure 8 of the Raft paper, stale acknowledgements and
/// one-way partitions. In other modules, `RaftTest`, `RaftFaultsTest`, `SnapshotInstallTest` and `ElectedTest` cover
/// divergent logs, paused leaders, clock drift, snapshots and rolling restarts.
@NullMarked
package io.trijet.consensus;

import org.jspecify.annotations.NullMarked;
