// SPDX-License-Identifier: Apache-2.0
/// External programs and kernel features that inject faults into a process or its disk, and measure it, from outside.
///
/// Start with `Prerequisite`, which says what is available. `FsyncTracer` delays or fails the fsyncs of a running
/// process, `SmallVolume` moves a directory to its own file system that can be filled, and `ProcessUsage` reports a
/// process's CPU time and memory. Independent of the broker.
@NullMarked
package io.trijet.harness.machine;

import org.jspecify.annotations.NullMarked;
