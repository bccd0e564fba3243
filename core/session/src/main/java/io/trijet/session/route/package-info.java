// SPDX-License-Identifier: Apache-2.0
/// The queues of a topic, and the addresses at which each kind of client reaches them.
@NullMarked
package io.trijet.session.route;

import org.jspecify.annotations.NullMarked;
