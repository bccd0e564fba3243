// SPDX-License-Identifier: Apache-2.0
/// Retries: a message that a consumer failed to process is redelivered later, or dead-lettered.
///
/// Start with `SendBackHandler`. `RetryRules` turns the message into a send to the group's retry topic, and `send`
/// validates and stores it like any other. It waits like any delayed message, with a longer backoff each time.
@NullMarked
package io.trijet.broker.retry;

import org.jspecify.annotations.NullMarked;
