// SPDX-License-Identifier: Apache-2.0
/// Registers this cluster's broker names with name servers of Apache RocketMQ (`register-with`),
/// so that clients that know only those find them.
///
/// Start with `Registrations`, which has a `RegistrationLink` for each broker name and name server.
/// `RegistrationSource` says what a name server is to know, `RegistrationRule` decides what to tell it.
/// Only reads the node's state.
@NullMarked
package io.trijet.server.registration;

import org.jspecify.annotations.NullMarked;
