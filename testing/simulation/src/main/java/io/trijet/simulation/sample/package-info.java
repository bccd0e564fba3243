// SPDX-License-Identifier: Apache-2.0
/// Builds an ordinary request of every kind in both protocols (`SampleFrames`, `SampleCalls`), and enlarges any of its
/// parts (`Inflation`).
@NullMarked
package io.trijet.simulation.sample;

import org.jspecify.annotations.NullMarked;
