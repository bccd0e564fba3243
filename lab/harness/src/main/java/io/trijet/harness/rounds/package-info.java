// SPDX-License-Identifier: Apache-2.0
/// Repeated work: `Polling` until a condition holds, `RepeatedTask` until it is closed, and the `MedianRange` of
/// repeated measurements. Imports no other package.
@NullMarked
package io.trijet.harness.rounds;

import org.jspecify.annotations.NullMarked;
