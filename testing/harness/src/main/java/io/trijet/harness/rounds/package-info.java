// SPDX-License-Identifier: Apache-2.0
/// Work that is repeated beside something else: `Polling` until a condition holds, `RepeatedTask` until it is closed.
/// Imports no other package.
@NullMarked
package io.trijet.harness.rounds;

import org.jspecify.annotations.NullMarked;
