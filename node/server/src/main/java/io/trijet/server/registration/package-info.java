// SPDX-License-Identifier: Apache-2.0
/// Registers this cluster's broker names with Apache RocketMQ name servers (`register-with`), so that clients that know
/// only those name servers can find them.
///
/// Start with `Registrations`, which has a `RegistrationLink` for each broker name and name server.
/// `RegistrationSource` provides the state to register, and `RegistrationRule` decides what to send. This package only
/// reads the node's state.
@NullMarked
package io.trijet.server.registration;

import org.jspecify.annotations.NullMarked;
