// SPDX-License-Identifier: Apache-2.0
/// Consumer groups: their members, their progress, and their queue locks.
/// Start with `HeartbeatHandler`, `ConsumerOffsets` and `QueueLocks`. Nothing here delivers a message.
///
/// Members: `HeartbeatHandler` handles clients' heartbeats and notifies groups of changes,
/// `RegistrationExchange` exchanges them with other nodes, `ClientQueries` answers queries,
/// `RelayedRequests` asks clients on a tool's behalf. Progress: `ConsumerOffsets` has the committed offsets,
/// `OffsetHandler` answers requests about offsets and times, `StartOffsetRule` decides where a new group begins,
/// and `ProgressForwarder` sends a new leader what it missed. Locks: `LockRule` decides, `QueueLocks` carries it out.
/// `SubscriptionGroups` and `GroupAdministration` create and change groups.
///
/// State that must survive the leader (groups, offsets, locks) is broker state and changes only through the log.
/// Registrations are not: clients repeat their heartbeats when they reconnect, and nodes exchange them.
@NullMarked
package io.trijet.broker.group;

import org.jspecify.annotations.NullMarked;
