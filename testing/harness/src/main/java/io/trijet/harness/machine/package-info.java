// SPDX-License-Identifier: Apache-2.0
/// Other programs and the kernel, as far as they let us break and measure a process or its disk from outside.
///
/// Start with `Prerequisite`, which says what is there. `FsyncTracer` holds or fails the forces
/// of a process that runs, `SmallVolume` gives a directory a file system of its own that can be filled,
/// `ProcessUsage` tells a process's time and memory. Knows no broker.
@NullMarked
package io.trijet.harness.machine;

import org.jspecify.annotations.NullMarked;
