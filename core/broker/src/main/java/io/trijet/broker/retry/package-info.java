// SPDX-License-Identifier: Apache-2.0
/// Retries: a message whose consumer failed comes back later, or goes to the dead letters.
///
/// Start with `SendBackHandler`. `RetryRules` makes a send to the group's retry topic of the message,
/// and `send` decides and stores it like any other. It waits like any delayed message, longer each time.
@NullMarked
package io.trijet.broker.retry;

import org.jspecify.annotations.NullMarked;
