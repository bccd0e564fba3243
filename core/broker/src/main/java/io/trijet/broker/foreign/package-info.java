// SPDX-License-Identifier: Apache-2.0
/// Brokers of other clusters that register with this node as with a name server of RocketMQ (`foreign-brokers`), so
/// that clients can change their name servers before their brokers.
///
/// Start with `ForeignBrokers`, the table that routes are made of. `ForeignRegistration` answers the brokers.
@NullMarked
package io.trijet.broker.foreign;

import org.jspecify.annotations.NullMarked;
