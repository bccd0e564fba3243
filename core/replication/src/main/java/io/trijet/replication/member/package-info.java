// SPDX-License-Identifier: Apache-2.0
/// The parts that all roles of a member share. Start with `ReplicaRole` and `ReplicaContext`, its view of the member;
/// `PeerHandshakes` has the handshakes with the others. Imports no role.
@NullMarked
package io.trijet.replication.member;

import org.jspecify.annotations.NullMarked;
