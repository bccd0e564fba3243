// SPDX-License-Identifier: Apache-2.0
/// Repeated work: `Polling` until a condition holds, and `RepeatedTask` until it is closed. Imports no other package.
@NullMarked
package io.trijet.harness.rounds;

import org.jspecify.annotations.NullMarked;
