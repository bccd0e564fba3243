// SPDX-License-Identifier: Apache-2.0
/// Forwards requests to the leader on another node, and serves those that other nodes forward. Start with `Forwarder`.
/// Callers name the leader; this package knows no routes.
@NullMarked
package io.trijet.dispatch.forward;

import org.jspecify.annotations.NullMarked;
