// SPDX-License-Identifier: Apache-2.0
/// Consumer groups: their members, their progress, and their queue locks. Start with `HeartbeatHandler`,
/// `ConsumerOffsets` and `QueueLocks`. Nothing here delivers a message.
///
/// Members: `HeartbeatHandler` handles clients' heartbeats and notifies groups of changes, `RegistrationExchange`
/// shares registrations with other nodes, and `ClientQueries` handles queries. `ClientRelay` reaches a client on any
/// node, for other clients (`RelayedRequests`) and for shards (`ClientOutbox`).
///
/// Progress: `ConsumerOffsets` holds the committed offsets, `OffsetHandler` handles their queries and commits,
/// `OffsetLookups` searches by time, `ResetHandler` logs resets, and `OffsetResets` makes them hold. `StartOffsetRule`
/// decides where a new group starts, and `ProgressForwarder` sends a new leader the offsets it missed. Operators
/// change groups through the `controller` module.
///
/// Locks: `QueueLocks` grants them and `LockRule` decides when they expire. `LockAges` knows their ages, which
/// `LockSweep` logs for the next leader. `UnregisteredOwners` releases the locks of clients that have left, and
/// `LockWaiters` notifies the next owner.
///
/// State that must survive the leader (groups, offsets, locks) is broker state and changes only through the log.
/// Registrations are not: clients repeat their heartbeats when they reconnect, and nodes exchange them.
@NullMarked
package io.trijet.broker.group;

import org.jspecify.annotations.NullMarked;
