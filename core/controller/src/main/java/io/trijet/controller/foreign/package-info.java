// SPDX-License-Identifier: Apache-2.0
/// Brokers of other clusters that register with this node as with a RocketMQ name server (`foreign-brokers`), so that
/// clients can switch name servers before they switch brokers.
///
/// Start with `ForeignBrokers`, the table from which routes are built. `ForeignRegistration` handles the brokers'
/// requests.
@NullMarked
package io.trijet.controller.foreign;

import org.jspecify.annotations.NullMarked;
