// SPDX-License-Identifier: Apache-2.0
/// Measures the heap that a simulated process retains. Start with `HeapCensus`. Nothing here changes a simulated node.
@NullMarked
package io.trijet.simulation.census;

import org.jspecify.annotations.NullMarked;
